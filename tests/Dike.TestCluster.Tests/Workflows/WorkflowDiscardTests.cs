using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public enum Snag
{
    PendingEffect,
    UnstoredResult,
    Request,
    ChildStart,
    DeadResult,
    DeadChildStart,
    DeadChildOutcome,
    ChildOutcome,
    Unawaited,
}

public sealed class WorkflowDiscardTests : Background.BackgroundCluster<Chore>
{
    [Theory]
    [InlineData(Snag.PendingEffect)]
    [InlineData(Snag.UnstoredResult)]
    [InlineData(Snag.Request)]
    [InlineData(Snag.ChildStart)]
    [InlineData(Snag.DeadResult)]
    [InlineData(Snag.DeadChildStart)]
    [InlineData(Snag.DeadChildOutcome)]
    public async Task Discard_FailsTheStep(Snag snag)
    {
        // At level 7 and without room for timers, the command that reaches a delay becomes a dead letter.
        await StartAsync(nodes: 3, node =>
        {
            node.Limits.MaxTimers = 0;
            node.LogAt(7);
        });
        IChore chore = Cluster.Client.Chore("parent");
        await chore.StartRunAsync(snag);
        await WaitAsync(3);
        Assert.Equal(WorkflowPhase.Running, (await chore.StatusAsync()).Phase);

        await DiscardAsync();

        Assert.Equal(WorkflowPhase.Completed, (await chore.StatusAsync()).Phase);
        Assert.Matches("An operator has discarded", await chore.WaitForRunAsync());
        Assert.DoesNotContain(await EntriesAsync(), entry => entry.IsDeadLetter);
        await Cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task Discard_OutcomeThatAChildCannotDeliver_LeavesOneNotice()
    {
        await StartAsync();
        await Admin.CreateRingAsync(nameof(Chore), 1, 1, "old");
        await Cluster.Client.Chore("parent", new() { Ring = "old" }).StartRunAsync(Snag.ChildOutcome);
        await WaitAsync(3);
        await Admin.Cluster.DeleteRingAsync("old", force: true);
        await WaitAsync(70);

        await DiscardAsync();
        Assert.Matches("WorkflowDiscarded", Assert.Single(await EntriesAsync()).ToString());
        await DiscardAsync();
        Assert.Empty(await EntriesAsync());
    }

    [Fact]
    public async Task Discard_AfterTheEnd_LeavesNothing()
    {
        await StartAsync();
        await Cluster.Client.Chore("parent").StartRunAsync(Snag.Unawaited);

        await DiscardAsync();

        Assert.Empty(await EntriesAsync());
    }

    private async Task DiscardAsync()
    {
        Assert.NotEqual(0, (await Admin.DiscardOutboxEntryAsync((await EntriesAsync())[0].Id)).Entries);
        await WaitAsync(3);
    }
}

[StateMachine]
public sealed partial class Chore
{
    [Workflow]
    private static async WorkflowTask<string> Run(Snag snag, WorkflowContext<Chore> flow)
    {
        try
        {
            if (flow.Key == "quick")
            {
                return "done";
            }

            if (snag == Snag.Unawaited)
            {
                return flow.Start().Work(Snag.PendingEffect).IsCompleted ? "" : "gone";
            }

            if (flow.Key == "parent")
            {
                await Call(snag, flow);
            }

            await flow.Delay(TimeSpan.FromMinutes(1));
            return "slept";
        }
        catch (WorkflowStepException error)
        {
            return error.Message;
        }
    }

    private static WorkflowTask Call(Snag snag, WorkflowContext<Chore> flow) => snag switch
    {
        Snag.Request => flow.Ask<Shelf>("pens").Reserve(1),
        Snag.ChildStart => flow.Ask<Chore>("quick", "missing").Run(snag),
        Snag.DeadChildOutcome => flow.Ask<Chore>("quick").Run(snag),
        Snag.DeadChildStart or Snag.ChildOutcome => flow.Ask<Chore>("slow", nameof(Chore)).Run(snag),
        _ => flow.Start().Work(snag),
    };

    [Effect]
    private static Task<string> Work(Snag snag) =>
        snag == Snag.PendingEffect ? throw new IOException("down") : Task.FromResult(new string('x', snag == Snag.UnstoredResult ? 4 << 20 : 1));
}
