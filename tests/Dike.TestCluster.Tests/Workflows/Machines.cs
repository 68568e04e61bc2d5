using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed record Approval(string By);

public sealed record Note(List<string> Words);

public enum Drill
{
    Chain,
    Parallel,
    Race,
    Loser,
    Chance,
    Child,
    GuardedChild,
    Wrapped,
    Bug,
    Endless,
    Saga,
    TwoSagas,
    PointOfNoReturn,
    NullArgument,
    Unawaited,
    ForeignAwait,
}

[StateMachine]
public sealed partial class Shelf
{
    private int _left = 5;

    [Command]
    public Reply<int> Reserve(int count) => count > _left ? Reply.Reject<int>("sold-out") : Reply.With(_left -= count);

    [Command(Internal = true)]
    internal void Release(int count) => _left += count;

    [Command]
    public void Sell(string order, CommandContext context) => context.Send<Purchase>(order).StartBuy(_left);

    [Query]
    public int Left() => _left;
}

[StateMachine, Awaits<Approval>]
public sealed partial class Purchase
{
    [Workflow(KeepFor = "90d", KeepEarlySignalsFor = "1d")]
    private static async WorkflowTask<string?> Buy(int count, WorkflowContext<Purchase> flow)
    {
        int left = await flow.Ask<Shelf>("pens").Reserve(count);
        string? receipt = null;
        try
        {
            flow.Progress = left == 0 ? "last ones" : "reserved";
            if (await flow.Signal<Approval>(TimeSpan.FromDays(30)) is { } approval)
            {
                receipt = await flow.Start().Charge(approval.By);
            }

            return receipt;
        }
        finally
        {
            if (receipt is null)
            {
                await flow.Start().Apologize();
                await flow.Ask<Shelf>("pens").Release(count);
            }
        }
    }

    [Effect(MaxRetryDelay = "1s")]
    private static Task<string> Charge(string payer, EffectContext effect) => Services.CallAsync("charge " + payer, effect);

    [Effect(MaxRetryDelay = "1s")]
    private static async Task Apologize(EffectContext effect) => await Services.CallAsync("sorry", effect);
}

[StateMachine, Awaits<Note>]
public sealed partial class Diary
{
    [Workflow]
    private static async WorkflowTask<int> Keep(WorkflowContext<Diary> flow, List<string> words, int days = 3)
    {
        Note note = await flow.Signal<Note>();
        words.AddRange(note.Words);
        note.Words.Add("changed");
        await flow.Delay(TimeSpan.FromDays(1));
        return days == 1 ? words.Count : await flow.StartOver(words, days - 1);
    }
}

[StateMachine, Awaits<Approval>, Awaits<Note>]
public sealed partial class Exercise
{
    [Workflow]
    private static async WorkflowTask<string> RunAsync(Drill drill, WorkflowContext<Exercise> flow) => drill switch
    {
        Drill.Chain => await Twice("a", flow),
        Drill.Parallel => string.Join(", ", await WorkflowTask.WhenAll(Twice("a", flow), Twice("b", flow))),
        Drill.Race => await Race(flow),
        Drill.Loser => await WorkflowTask.WhenAny(Saga(flow), flow.Delay(TimeSpan.FromHours(1))) is WorkflowTask<string> ? "won" : "late",
        Drill.Chance => await Chance(flow),
        Drill.Child => await flow.Ask<Purchase>("child").Buy(2) ?? "unpaid",
        Drill.GuardedChild => await GuardedChild(flow),
        Drill.Wrapped => await Later(() => flow.Start().Call("a"), flow),
        Drill.Bug => throw new InvalidOperationException(await flow.Start().Call("oops")),
        Drill.Endless => await Endless(flow),
        Drill.Saga => await Saga(flow),
        Drill.TwoSagas => (await WorkflowTask.WhenAll(Saga(flow), Saga(flow), Race(flow)))[0],
        Drill.PointOfNoReturn => await NoReturn(flow),
        Drill.NullArgument => await flow.Start().Call(null!),
        Drill.Unawaited => flow.Start().Call("a").IsCompleted ? "" : "gone",
#pragma warning disable DIKE0101, DIKE0034 // The runtime must refuse it too.
        _ => await new TaskCompletionSource<string>().Task,
#pragma warning restore DIKE0101, DIKE0034
    };

    private static async WorkflowTask<string> Twice(string name, WorkflowContext<Exercise> flow)
    {
        await flow.Start().Call(name + "1");
        return await flow.Start().Call(name + "2");
    }

    private static async WorkflowTask<string> Later(Func<WorkflowTask<string>> call, WorkflowContext flow)
    {
        await flow.Delay(TimeSpan.Zero);
        return await call();
    }

    private static async WorkflowTask<string> GuardedChild(WorkflowContext<Exercise> flow)
    {
        try
        {
            return await flow.Ask<Purchase>("child").Buy(2) ?? "unpaid";
        }
        catch (WorkflowStepException)
        {
            await flow.Start().Undo("order");
            throw;
        }
    }

    private static async WorkflowTask<string> Race(WorkflowContext flow)
    {
        WorkflowTask deadline = flow.DelayUntil(flow.Time.AddDays(1));
        for (string seen = ""; ;)
        {
            WorkflowTask<Approval> approval = flow.Signal<Approval>();
            WorkflowTask winner = await WorkflowTask.WhenAny(approval, flow.Signal<Note>(), deadline);
            if (winner == deadline)
            {
                return seen;
            }

            seen += winner == approval ? (await approval).By : "-";
        }
    }

    private static async WorkflowTask<string> Chance(WorkflowContext<Exercise> flow)
    {
        string drawn = FormattableString.Invariant($"{flow.NewGuid()} {flow.Random.Next()} {flow.Time:O}");
        await flow.Start().Call(drawn);
        await flow.Delay(TimeSpan.FromHours(1));
        return drawn;
    }

    private static async WorkflowTask<string> Endless(WorkflowContext<Exercise> flow)
    {
        try
        {
            while (true)
            {
                _ = flow.Signal<Note>();
            }
        }
        finally
        {
            await flow.Start().Undo("all");
        }
    }

    private static async WorkflowTask<string> Saga(WorkflowContext<Exercise> flow)
    {
        Stack<Func<WorkflowTask>> undo = [];
        try
        {
            foreach (string part in (string[])["hotel", "flight"])
            {
                await flow.Start().Call(part);
                undo.Push(() => flow.Start().Undo(part));
            }

            return (await flow.Signal<Approval>()).By;
        }
        catch
        {
            foreach (Func<WorkflowTask> step in undo)
            {
                await step();
            }

            throw;
        }
    }

    private static async WorkflowTask<string> NoReturn(WorkflowContext<Exercise> flow)
    {
        flow.IsCancellable = false;
        await flow.Delay(TimeSpan.FromHours(1));
        return await flow.Start().Call("ship");
    }

    [Effect(MaxRetryDelay = "1s")]
    private static Task<string> Call(string name, EffectContext effect) => Services.CallAsync(name, effect);

    [Effect]
    private static Task<string> Undo(string name, EffectContext effect) => Services.CallAsync("undo " + name, effect);
}
