using Dike.Workflows;

namespace Dike.Testing.Tests.Workflows;

/// <summary>A bank that gives its scripted answers in turn: a decline's code, "down", or null for a success.</summary>
internal sealed class ScriptedBank(params string?[] answers) : IServiceProvider
{
    public List<Guid> Calls { get; } = [];

    public static Task ChargeAsync(EffectContext effect)
    {
        var bank = (ScriptedBank)effect.Services.GetService(typeof(ScriptedBank))!;
        bank.Calls.Add(effect.Id);
        return bank.Answer();
    }

    public object? GetService(Type serviceType) => serviceType == typeof(ScriptedBank) ? this : null;

    private Task Answer() => answers.ElementAtOrDefault(Calls.Count - 1) switch
    {
        null => Task.CompletedTask,
        "down" => throw new IOException("down"),
        var code => throw new PermanentEffectException("The bank says no.") { Code = code },
    };
}

/// <summary>Charges with two attempts, and turns a decline into its own failure.</summary>
[StateMachine]
internal sealed partial class CardPayment
{
    [Workflow]
    private static async WorkflowTask Pay(WorkflowContext<CardPayment> flow)
    {
        try
        {
            await flow.Start(new() { MaxAttempts = 2 }).Charge();
        }
        catch (WorkflowStepException failure) when (failure.Code is { } code)
        {
            flow.Fail(code, failure.Error);
        }
    }

    [Effect]
    private static Task Charge(EffectContext effect) => ScriptedBank.ChargeAsync(effect);
}

/// <summary>Tries its child again under the same key while that fails with the code "later".</summary>
[StateMachine]
internal sealed partial class CardCheckout
{
    [Workflow]
    private static async WorkflowTask<int> Buy(WorkflowContext<CardCheckout> flow)
    {
        for (int round = 1; ; round++)
        {
            try
            {
                await flow.Ask<CardPayment>(flow.Key).Pay();
                return round;
            }
            catch (WorkflowStepException failure) when (failure.Code == "later")
            {
                flow.Progress = failure.Error;
            }
        }
    }
}

/// <summary>Sends heartbeats until its token is cancelled, and notes what the cancel says.</summary>
[StateMachine]
internal sealed partial class LongCopy
{
    [Workflow]
    private static async WorkflowTask Run(WorkflowContext<LongCopy> flow)
    {
        try
        {
            await flow.Start().Copy();
        }
        catch (WorkflowCancelledException stop)
        {
            flow.Progress = $"may have happened: {stop.MayHaveHappened}";
            throw;
        }
    }

    [Effect(HeartbeatTimeout = "1h")]
    private static Task Copy(EffectContext effect)
    {
        var end = new TaskCompletionSource();
        effect.Heartbeat(1);
        effect.CancellationToken.Register(() => end.SetCanceled(effect.CancellationToken));
        return end.Task;
    }
}
