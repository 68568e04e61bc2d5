using System.ComponentModel.DataAnnotations;
using Dike.Workflows;

namespace Dike.Tests.Stuck;

internal sealed record Verdict(bool IsGranted, [Range(typeof(long), "0", "9223372036854775807")] long Cents);

/// <summary>A workflow for operators: it waits for a signal, can fail, and ends in an effect that keeps failing for the key "slow".</summary>
[StateMachine, Awaits<Verdict>]
internal sealed partial class Refund
{
    private string _note = "";

    [Command]
    public void Annotate(string note) => _note = note;

    [Workflow]
    private static async WorkflowTask<long> Settle(string item, WorkflowContext<Refund> flow)
    {
        await flow.Start().Appraise(item);
        await flow.Ask<Inventory>(item).Reserve(1);
        Verdict? verdict = await flow.Signal<Verdict>(TimeSpan.FromDays(30));
        flow.Progress = "decided";
        await flow.Start().PayOut();
        return verdict?.Cents ?? 0;
    }

    [Effect]
    private static Task<string> Appraise(string item) => Task.FromResult($"a used {item}");

    [Effect(MaxAttempts = 5, RetryDelay = "10m", MaxRetryDelay = "10m", GiveUpAfter = "1d")]
    private static Task PayOut(EffectContext effect)
    {
        effect.Heartbeat(70, "page-3");
        return effect.Key == "slow" ? throw new IOException("The bank answered 503 Service Unavailable.") : Task.CompletedTask;
    }
}
