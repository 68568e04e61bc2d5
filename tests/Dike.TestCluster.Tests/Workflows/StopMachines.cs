using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public enum Plot
{
    Recursion,
    EndlessRecursion,
    LostRace,
    Timeout,
    TimeoutInFinally,
    CancelledTask,
    Mailing,
    ParallelMailing,
    SecondCard,
    PayBack,
    Invoice,
    InvoiceAfterBoth,
    GiveUp,
    TooWide,
    TooManyHelpers,
    FailsBesideAHelper,
    LoserListens,
    PlainFinally,
    NestedFinally,
    BugInFinally,
    WaitBesideACall,
    TimeoutAfterACharge,
    ChainOfRaces,
    FailingChild,
    Rounds,
    Child,
    Charge,
}

[StateMachine]
public sealed partial class Purse
{
    private int _balance;

    [Command]
    public Reply Deposit(int amount, CommandContext context)
    {
        if (context.Key == "closed")
        {
            return Reply.Reject("closed");
        }

        _balance += amount;
        return Reply.Done;
    }

    [Query]
    public int Balance() => _balance;
}

/// <summary>Workflows that are stopped in the ways that users stop them.</summary>
[StateMachine, Awaits<Approval>]
public sealed partial class Job
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Command]
    public void Erase(CommandContext context) => context.Erase(dropWork: true);

    [Command]
    public Reply Restart(bool forgetsFirst, CommandContext context)
    {
        if (forgetsFirst)
        {
            context.Forget(dropWork: true);
        }

        Reply reply = StartRun(context, Plot.Charge);
        context.Forget(dropWork: true);
        return reply;
    }

    [Workflow]
    private static async WorkflowTask<string> Run(Plot plot, WorkflowContext<Job> flow) => await (plot switch
    {
        Plot.Recursion => Recurse(flow),
        Plot.EndlessRecursion => Endless(flow),
        Plot.LostRace => LoseRace(flow),
        Plot.Timeout => Limit(() => Fulfil(flow), flow),
        Plot.TimeoutInFinally => LimitCompensation(flow),
        Plot.CancelledTask => CancelTask(flow),
        Plot.Mailing or Plot.ParallelMailing => Mail(plot == Plot.ParallelMailing, flow),
        Plot.SecondCard => Otherwise(flow.Start().Call("card 1"), "card 2", flow),
        Plot.PayBack => Transfer(flow),
        Plot.Invoice => Otherwise(flow.Ask<Job>("child").Run(Plot.Charge), "invoice", flow),
        Plot.InvoiceAfterBoth => Otherwise(WorkflowTask.WhenAll(flow.Ask<Job>("child").Run(Plot.Charge), flow.Delay(Hour)), "invoice", flow),
        Plot.GiveUp => Report(flow.Start().Hasty("charge")),
        Plot.TooWide or Plot.TooManyHelpers => Widen(plot == Plot.TooManyHelpers, flow),
        Plot.FailsBesideAHelper => FailBesideAHelper(flow),
        Plot.LoserListens => ListenAfterARace(flow),
        Plot.PlainFinally or Plot.NestedFinally or Plot.BugInFinally => CleanUp(plot, flow),
        Plot.WaitBesideACall => WaitBesideACall(flow),
        Plot.TimeoutAfterACharge => Limit(() => FailBesideAHelper(flow), flow),
        Plot.ChainOfRaces => ChainRaces(flow),
        Plot.FailingChild => flow.Ask<Job>("child").Run(Plot.TimeoutInFinally),
        Plot.Rounds => NextRound(flow),
        Plot.Child => flow.Ask<Job>("child").Run(Plot.Recursion),
        _ => flow.Start().Call("charge"),
    });

    private static async WorkflowTask<string> Recurse(WorkflowContext<Job> flow) =>
        (await flow.Signal<Approval>()).By == "last" ? "done" : await Recurse(flow);

    private static async WorkflowTask<string> Endless(WorkflowContext<Job> flow) => flow.Key == "" ? "" : await Endless(flow);

    private static async WorkflowTask<string> Fulfil(WorkflowContext<Job> flow)
    {
        try
        {
            await flow.Start().Call("charge");
            return await flow.Start().Call("ship");
        }
        finally
        {
            await flow.Start().Call("release");
        }
    }

    private static async WorkflowTask<string> Hold(WorkflowContext<Job> flow)
    {
        try
        {
            return (await flow.Signal<Approval>()).By;
        }
        finally
        {
            await flow.Start().Call("release");
        }
    }

#pragma warning disable DIKE0104 // The end of the method must stop the loser.
    private static async WorkflowTask<string> LoseRace(WorkflowContext<Job> flow) =>
        await WorkflowTask.WhenAny(Fulfil(flow), flow.Delay(Hour)) is WorkflowTask<string> ? "won" : "too late";

    private static async WorkflowTask Race(WorkflowContext<Job> flow) => await WorkflowTask.WhenAny(Listen(flow), flow.Delay(Hour));
#pragma warning restore DIKE0104

    private static async WorkflowTask Listen(WorkflowContext<Job> flow)
    {
        await flow.Start().Call("slow");
        await flow.Signal<Approval>();
    }

    private static async WorkflowTask<string> ListenAfterARace(WorkflowContext<Job> flow)
    {
        await Race(flow);
        await flow.Delay(Hour);
        return (await flow.Signal<Approval>()).By;
    }

    private static async WorkflowTask<string> Limit(Func<WorkflowTask<string>> work, WorkflowContext flow)
    {
        try
        {
            return await flow.Within(Hour, work);
        }
        catch (DikeWorkflowTimeoutException timeout)
        {
            return timeout.MayHaveHappened ? "late, unknown" : "late";
        }
    }

    private static async WorkflowTask<string> LimitCompensation(WorkflowContext<Job> flow)
    {
        try
        {
            return (await flow.Signal<Approval>()).By;
        }
        finally
        {
            flow.Progress = await Limit(() => flow.Start().Call("refund"), flow);
            await flow.Start().Call("release");
        }
    }

    private static async WorkflowTask<string> CancelTask(WorkflowContext<Job> flow)
    {
        WorkflowTask<string> work = Fulfil(flow);
        await WorkflowTask.WhenAny(work, flow.Signal<Approval>());
        work.Cancel();
        return await Report(work);
    }

    private static async WorkflowTask<string> Report(WorkflowTask<string> task)
    {
        try
        {
            return await task;
        }
        catch (WorkflowCancelledException stop)
        {
            return stop.MayHaveHappened ? "stopped, unknown" : "stopped";
        }
        catch (WorkflowStepException failure)
        {
            return failure.MayHaveHappened ? "failed, unknown" : "failed";
        }
    }

    private static async WorkflowTask<string> Mail(bool isParallel, WorkflowContext<Job> flow)
    {
        try
        {
            foreach (int[] batch in Enumerable.Range(0, 200).Chunk(isParallel ? 200 : 1))
            {
                await WorkflowTask.WhenAll(batch.Select(reader => flow.Start().Spaced(FormattableString.Invariant($"mail {reader}"))));
            }

            return "sent";
        }
        catch (WorkflowStepException)
        {
            return await flow.Start().Spaced("mail to the admin");
        }
    }

    private static async WorkflowTask<string> Otherwise(WorkflowTask first, string second, WorkflowContext<Job> flow)
    {
        try
        {
            await first;
            return "first";
        }
        catch (WorkflowStepException)
        {
            return await flow.Start().Call(second);
        }
    }

    private static async WorkflowTask<string> Transfer(WorkflowContext<Job> flow)
    {
        await flow.Ask<Purse>("source").Deposit(-5);
        try
        {
            await flow.Ask<Purse>("closed").Deposit(5);
            return "paid";
        }
        catch (WorkflowStepException)
        {
            await flow.Ask<Purse>("source").Deposit(5);
            throw;
        }
    }

    private static async WorkflowTask<string> Widen(bool hasHelpers, WorkflowContext<Job> flow)
    {
        try
        {
            await WorkflowTask.WhenAll(
                Enumerable.Range(0, hasHelpers ? 1_500 : 4_000).Select(_ => hasHelpers ? Wrap(flow) : flow.Start().Call("one")));
            return "all";
        }
        finally
        {
            await flow.Start().Call("release");
        }
    }

    private static async WorkflowTask<string> Wrap(WorkflowContext<Job> flow) => await flow.Start().Call("one");

    private static async WorkflowTask<string> FailBesideAHelper(WorkflowContext<Job> flow)
    {
        WorkflowTask<string> held = Hold(flow);
        await flow.Start().Call("charge");
        return await held;
    }

    private static async WorkflowTask<string> CleanUp(Plot plot, WorkflowContext<Job> flow)
    {
        try
        {
            try
            {
                for (int round = 0; await flow.Start().Call("first") != "" && round < 1; round++)
                {
                    await (plot == Plot.BugInFinally ? flow.Signal<Approval>() : flow.Delay(TimeSpan.Zero));
                }
            }
            finally
            {
                await flow.Start().Call("refund");
                await flow.Delay(plot == Plot.BugInFinally ? -Hour : Hour);
                await Wrap(flow);
            }

            return await flow.Start().Call("ship");
        }
        finally
        {
            if (plot == Plot.NestedFinally)
            {
                await flow.Start().Call("release");
            }
        }
    }

    private static async WorkflowTask<string> WaitBesideACall(WorkflowContext<Job> flow)
    {
        try
        {
            WorkflowTask<Approval> approval = flow.Signal<Approval>();
            WorkflowTask<string> charge = flow.Start().Call("charge");
            await approval;
            return await charge;
        }
        catch (WorkflowCancelledException stop)
        {
            return stop.MayHaveHappened ? "stopped, unknown" : "stopped";
        }
    }

    private static async WorkflowTask<string> ChainRaces(WorkflowContext<Job> flow)
    {
        WorkflowTask chain = Wrap(flow);
        for (int link = 0; link < 50_000; link++)
        {
            chain = WorkflowTask.WhenAny(chain);
        }

        await chain;
        return "done";
    }

    private static async WorkflowTask<string> NextRound(WorkflowContext<Job> flow)
    {
        await flow.Delay(Hour);
        return await flow.StartOver(Plot.Invoice);
    }

    [Effect(RetryDelay = "10m", MaxRetryDelay = "10m", Timeout = "1d")]
    private static Task<string> Call(string name, EffectContext effect) => Services.CallAsync(name, effect);

    [Effect(RateLimitPerNode = "1/s")]
    private static Task<string> Spaced(string name, EffectContext effect) => Services.CallAsync(name, effect);

    [Effect(GiveUpAfter = "1s")]
    private static Task<string> Hasty(string name, EffectContext effect) => Services.CallAsync(name, effect);
}
