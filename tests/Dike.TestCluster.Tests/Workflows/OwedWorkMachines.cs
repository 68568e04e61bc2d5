using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

#pragma warning disable CA1822 // A command is an instance method, even if it only sends.

/// <summary>How a <see cref="Pledge"/> comes to pay 30 back.</summary>
public enum Debt
{
    None,
    Timer,
    Request,
    Effect,
    Message,
    Schedule,
}

public enum Deletion
{
    Forget,
    Erase,
    ForgetAndDrop,
    EraseAndDrop,
}

/// <summary>Owes work, and deletes its key on every path.</summary>
[StateMachine(ExpireAfter = "30m", OnExpiry = nameof(Lapse))]
public sealed partial class Pledge
{
    private int _uses;
    private bool _isBroken;
    private Debt _lastWill;

    [Command]
    public void Owe(Debt debt, CommandContext context)
    {
        _uses++;
        switch (debt)
        {
            case Debt.Timer:
                context.After(this, TimeSpan.FromHours(2)).PayBack(30);
                break;
            case Debt.Request:
                context.Ask<Cashbox>(context.Key, nameof(Answered), ring: "later").Add(30);
                break;
            case Debt.Effect:
                context.Start(this).Refund();
                break;
            case Debt.Message:
                context.Send<Cashbox>(context.Key).Add(30);
                break;
            case Debt.Schedule:
                context.Every(this, TimeSpan.FromHours(2), perArguments: false).PayBack(30);
                break;
        }
    }

    [Command]
    public void Waive(CommandContext context)
    {
        context.Cancel(this).PayBack(30);
        context.CancelAllEffects();
    }

    [Command]
    public void Delete(Deletion deletion, CommandContext context)
    {
        _uses++;
        Deleter.Run(deletion, context);
    }

    [Command]
    public void OweAndDelete(Debt debt, bool waives, Deletion deletion, CommandContext context)
    {
        Owe(debt, context);
        Deleter.Run(deletion, context);
        if (waives)
        {
            Waive(context);
        }
    }

    [Command]
    public void Close(CommandContext context) => context.Forget();

    [Command]
    public void CloseLater(CommandContext context) => context.After(this, TimeSpan.FromMinutes(1)).Close();

    [Command]
    public void CloseByMessage(CommandContext context) => context.Send<Pledge>(context.Key).Close();

    [Command]
    public void CloseByProcedureLater(CommandContext context) => context.After(this, TimeSpan.FromMinutes(1)).Run(Debt.None, false, Deletion.Forget);

    [Command]
    public void Break() => _isBroken = true;

    [Command]
    public void Bequeath(Debt debt) => (_uses, _lastWill) = (1, debt);

    [Query]
    public int Uses() => _uses;

    [Command(Internal = true)]
    internal void PayBack(int cents, CommandContext context)
    {
        if (_isBroken)
        {
            throw new InvalidOperationException("broken");
        }

        context.Send<Cashbox>(context.Key).Add(cents);
    }

    [Command(Internal = true)]
    internal void Refunded(EffectResult result, CommandContext context) => PayBack(result.Succeeded ? 30 : 0, context);

    [Command(Internal = true)]
    internal void Answered(AskResult result) => _uses += result.Outcome == AskOutcome.Succeeded ? 1 : 0;

    [Command(Internal = true)]
    internal void Lapse(CommandContext context) => Owe(_lastWill, context);

    [Effect(Result = nameof(Refunded))]
    internal static Task Refund() => Task.CompletedTask;

    [Procedure]
    private static void Run(Debt debt, bool waives, Deletion deletion, ProcedureContext call)
    {
        call.Pledge(call.Key).Owe(debt);
        if (waives)
        {
            call.Pledge(call.Key).Waive();
        }

        call.Pledge(call.Key).Delete(deletion);
    }
}

/// <summary>Where a <see cref="Loan"/> has its bug.</summary>
public enum Bug
{
    None,
    InTheTry,
    InTheFinally,
    InTheFinallyAfterAStep,
    InTheFinallyAfterFail,
    InAHelperOfTheFinally,
    InASaga,
    NoneButAFailedStep,
    NoneButAWrappedFailure,
}

/// <summary>Takes 30, waits, and pays that back in its <c>finally</c>.</summary>
[StateMachine, Awaits<Coin>]
public sealed partial class Loan
{
    [Command]
    public void Delete(Deletion deletion, CommandContext context) => Deleter.Run(deletion, context);

    [Command]
    public Reply CancelAndDelete(WorkflowCancelMode mode, Deletion deletion, CommandContext context)
    {
        Deleter.Run(deletion, context);
        return Cancel(context, mode);
    }

    [Command]
    public Reply StartAndDrop(CommandContext context)
    {
        context.Forget(dropWork: true);
        return StartRun(context, Bug.None);
    }

    [Command]
    public void TipLater(CommandContext context) => context.After(this, TimeSpan.FromDays(3)).Tip();

    [Command(Internal = true)]
    internal void Tip(CommandContext context) => context.Send<Cashbox>(context.Key).Add(5);

    [Workflow(KeepFor = "1d", KeepEarlySignalsFor = "1h")]
    private static async WorkflowTask Run(Bug bug, WorkflowContext<Loan> flow)
    {
        await flow.Ask<Cashbox>(flow.Key).Add(-30);
        try
        {
            await Work(bug, flow);
        }
        finally
        {
            if (bug == Bug.InTheFinallyAfterAStep)
            {
                await flow.Delay(TimeSpan.Zero);
            }

            BreakIf(bug is Bug.InTheFinally or Bug.InTheFinallyAfterAStep or Bug.InTheFinallyAfterFail);
            var saga = new DikeWorkflowSaga();
#pragma warning disable CA2219 // The exception is the case.
            saga.Add(() => bug == Bug.InASaga ? throw new InvalidOperationException("bug") : PayBack(bug, flow));
#pragma warning restore CA2219
            await saga.Compensate();
        }
    }

    private static async WorkflowTask Work(Bug bug, WorkflowContext<Loan> flow)
    {
        BreakIf(bug == Bug.InTheTry);
        switch (bug)
        {
            case Bug.None:
                await flow.Delay(TimeSpan.FromHours(1));
                break;
            case Bug.InTheFinallyAfterFail:
                throw flow.Fail("declined");
            case Bug.InAHelperOfTheFinally:
                break;
            default:
                try
                {
                    await flow.Ask<Purse>("closed").Deposit(1);
                }
                catch (WorkflowStepException failure) when (bug == Bug.NoneButAWrappedFailure)
                {
                    await flow.Delay(TimeSpan.Zero);
                    throw new InvalidOperationException("closed", failure);
                }

                break;
        }
    }

    private static async WorkflowTask PayBack(Bug bug, WorkflowContext<Loan> flow)
    {
        await flow.Delay(TimeSpan.Zero);
        BreakIf(bug == Bug.InAHelperOfTheFinally);
        await flow.Ask<Cashbox>(flow.Key).Add(30);
    }

    private static void BreakIf(bool breaks)
    {
        if (breaks)
        {
            throw new InvalidOperationException("bug");
        }
    }
}

internal static class Deleter
{
    public static void Run(Deletion deletion, CommandContext context)
    {
        if (deletion is Deletion.Erase or Deletion.EraseAndDrop)
        {
            context.Erase(dropWork: deletion == Deletion.EraseAndDrop);
        }
        else
        {
            context.Forget(dropWork: deletion == Deletion.ForgetAndDrop);
        }
    }
}
