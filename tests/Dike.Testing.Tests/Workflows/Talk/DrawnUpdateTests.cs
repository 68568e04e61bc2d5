using Dike.Workflows;

namespace Dike.Testing.Tests.Workflows.Talk;

/// <summary>Draws updates and other commands. Each must give the same state and answers with and without a suspended run.</summary>
public sealed class DrawnUpdateTests
{
    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range(1, Tier.Pick(3, 30))];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Seeds))]
    public void EveryCaller_IsAnswered_AndReplicasAgree(int seed)
    {
        var random = new Random(seed);
        var replicas = new Triplets<Basket>(random);
        for (int command = 0; command < 1_000; command++)
        {
            replicas.Apply(Draw(replicas.Engine, replicas.History, random));
            if (replicas.History.Phase == WorkflowPhase.Failed)
            {
                Assert.DoesNotContain(replicas.History.Events, one => one is { IsUnread: true, Signal: "update AddItem" });
            }
            else if (replicas.History.Phase != WorkflowPhase.Running)
            {
                Assert.Empty(replicas.OpenTickets);
            }
        }

        Assert.InRange(replicas.Continued, 100, int.MaxValue);
    }

    private static Func<Basket, CommandContext, Reply> Draw(WorkflowEngine<Basket> engine, WorkflowHistory history, Random random)
    {
        int kind = random.Next(100);
        if (history.Phase == WorkflowPhase.Failed && kind > 30)
        {
            return (machine, context) => engine.Retry(machine, context, fromStart: kind > 80);
        }

        if (history.Phase == WorkflowPhase.NotStarted || history.HasEnded)
        {
            return (machine, context) => engine.Start(machine, context, []);
        }

        if (kind < 30 && history.Steps.Find(step => step is { IsUnderWay: true, IsWait: false }) is { } call)
        {
            return (machine, context) => engine.Receive(machine, context, call.Id, null, kind < 5 ? "down" : null, 1);
        }

        var item = new AddItem(random.Next(8) == 0 ? Basket.Limit : random.Next(4), random.GetItems(Enum.GetValues<Handling>(), 2).Min());
        return kind switch
        {
            30 => (machine, context) => engine.Cancel(machine, context, WorkflowCancelMode.Wait),
            > 30 and < 45 => (machine, context) => engine.Signal(machine, context, "signal Tick", new Tick()),
            _ => (machine, context) => Update(engine, machine, context, item),
        };
    }

    /// <returns>A rejection that holds the answer, unless the caller has a ticket that no timer rejects.</returns>
    private static Reply Update(WorkflowEngine<Basket> engine, Basket machine, CommandContext context, AddItem item)
    {
        string? lateCode = null;
        Reply<List<int>> reply = engine.Update<AddItem, List<int>>(machine, context, "update AddItem", item, (_, _, code, _) => lateCode = code);
        if ((reply.Code ?? lateCode) is { } rejection)
        {
            return Reply.Reject(rejection);
        }

        return reply.IsDeferred ? Reply.Reject(Triplets<Basket>.Deferred) : Reply.Reject("value", Convert.ToHexString(reply.Tail!.ValueBytes!));
    }
}
