using System.Collections.Immutable;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

#pragma warning disable DIKE0104 // The end of a helper must stop the loser of its race.

public sealed record Ping;

/// <summary>
/// Runs a drawn script. One helper and one effect serve all its blocks, so no name tells compensation from other work.
/// A statement's path has a letter for each level: F in a finally, C in a catch, and small letters elsewhere.
/// </summary>
[StateMachine, Awaits<Ping>]
public sealed partial class Player
{
    [Workflow]
    private static async WorkflowTask Play(ImmutableArray<Statement> script, int at, WorkflowContext<Player> flow) =>
        await Run(script, at, flow.Key, flow);

    private static async WorkflowTask Run(ImmutableArray<Statement> script, int at, string path, WorkflowContext<Player> flow)
    {
        (Op op, int first, int second) = script[at];
        WorkflowTask Part(int index, string letter) => Run(script, index, path + letter, flow);
        switch (op)
        {
            case Op.Sequence:
                await Part(first, "a");
                await Part(second, "b");
                break;
            case Op.Loop:
                await Part(first, "0");
                await Part(first, "1");
                break;
            case Op.Finally:
                try
                {
                    Note("try", path, flow);
                    await Part(first, "t");
                }
                finally
                {
                    await Part(second, "F");
                    Note("finally", path, flow);
                }

                break;
            case Op.Catch:
                try
                {
                    await Part(first, "t");
                }
                catch (WorkflowStepException)
                {
                    await Part(second, "C");
                }

                break;
            case Op.Pay:
                await Pay(() => Part(first, "p"), path, flow);
                break;
            case Op.All:
                await WorkflowTask.WhenAll(Part(first, "l"), Part(second, "r"));
                break;
            case Op.Race:
                await WorkflowTask.WhenAny(Part(first, "l"), Part(second, "r"));
                Note("raced", path, flow);
                break;
            case Op.Within:
                await Limit(() => Part(first, "w"), path, flow);
                break;
            case Op.Child:
                await flow.Ask<Player>(path + "k").Play(script, first);
                break;
            default:
                await Step(op, path, flow);
                break;
        }
    }

    private static async WorkflowTask Step(Op op, string path, WorkflowContext<Player> flow)
    {
        // A round that began on this code takes each patch, also in a retry and in a helper that runs beside others.
        if (!(op == Op.Call ? flow.Patched("call") : flow.Patched("wait")))
        {
            throw new InvalidOperationException("A new round has skipped a patch.");
        }

        if (op == Op.Call)
        {
            await flow.Start().Call(path);
        }
        else if (op == Op.Delay)
        {
            await flow.Delay(TimeSpan.FromSeconds(2));
        }
        else if (await flow.Signal<Ping>(TimeSpan.FromSeconds(4)) is not null)
        {
            Note("ping", path, flow);
        }
    }

    private static async WorkflowTask Limit(Func<WorkflowTask> work, string path, WorkflowContext<Player> flow)
    {
        try
        {
            await flow.Within(TimeSpan.FromSeconds(3), work);
        }
        catch (DikeWorkflowTimeoutException)
        {
            Note("late", path, flow);
        }
    }

    /// <summary>Charges, and refunds unless the work succeeds.</summary>
    private static async WorkflowTask Pay(Func<WorkflowTask> work, string path, WorkflowContext<Player> flow)
    {
        bool isOwed = false;
        try
        {
            try
            {
                await flow.Start(new() { MaxAttempts = 2 }).Call(path + "$");
            }
            catch (Exception error)
                when (error is WorkflowStepException { MayHaveHappened: true } or WorkflowCancelledException { MayHaveHappened: true })
            {
                isOwed = true;
                throw;
            }

            isOwed = true;
            await work();
            isOwed = false;
            Note("kept", path, flow);
        }
        finally
        {
            if (isOwed)
            {
                await flow.Start().Call(path + "F$");
            }
        }
    }

    private static void Note(string what, string path, WorkflowContext flow) => flow.Progress += $"{what} {path};";

    [Effect(Timeout = "2s", RetryDelay = "1s", MaxRetryDelay = "1s", GiveUpAfter = "5s")]
    private static Task Call(string path, EffectContext effect) => ((Desk)effect.Services.GetService(typeof(Desk))!).AnswerAsync(path, effect);
}
