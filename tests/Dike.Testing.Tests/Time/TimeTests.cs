using Dike.Testing.Workloads;

namespace Dike.Testing.Tests.Time;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

[StateMachine]
public sealed partial class Sundial
{
    private DateTimeOffset _marked;

    [Command]
    public DateTimeOffset Mark(CommandContext context) => _marked = context.Time;

    [Query]
    public (DateTimeOffset Marked, DateTimeOffset Now) Look(QueryContext context) => (_marked, context.Time);
}

public sealed class TimeTests
{
    [SlowFact]
    public Task Workload_Passes() => new TimeWorkload(3).RunAsync();

    /// <summary>In this seed a single node crashes, and starts with a clock that is behind its log but not behind its snapshots.</summary>
    [SlowFact]
    public Task StartWithAClockSetBack_RunsNoMessageBeforeItWasSent() => new TimeWorkload(130).RunAsync();

    /// <summary>On a slow disk, a timer of one of the log's two rings is always due.</summary>
    [SlowFact]
    public Task RecurringTimersOfTwoRings_LetTheClusterBecomeIdle() => new TimeWorkload(13) { SharesLog = true }.RunAsync();

    /// <summary>Each node is killed as the leader and as a follower, and so the one with the median clock too.</summary>
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(0, 0)]
    [InlineData(-3, 5)]
    [InlineData(-900, 400)]
    [InlineData(-300, 3_600_000)]
    public async Task Time_NeverGoesBackForAKey_WhenLeadersChangeOrDie(int firstMs, int lastMs)
    {
        var options = new DikeTestClusterOptions().AddStateMachine<Sundial>(ring => ring.Partitions = 1);
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(options);
        cluster.Nodes[0].Node.Clock.Offset = TimeSpan.FromMilliseconds(firstMs);
        cluster.Nodes[2].Node.Clock.Offset = TimeSpan.FromMilliseconds(lastMs);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        ISundial key = cluster.Client.Sundial("key");
        DikeTestNode[] fit = [.. cluster.Nodes.Where(node => node.Node.Clock.Offset < TimeSpan.FromSeconds(1))];

        for (int round = 0; round < 30; round++)
        {
            await CheckAcrossAsync(() => cluster.Client.Admin.Cluster.TransferLeadershipAsync(nameof(Sundial), 0, fit[round % fit.Length].Name));
        }

        foreach (DikeTestNode node in fit.Length == 3 ? fit : [])
        {
            await cluster.Client.Admin.Cluster.TransferLeadershipAsync(nameof(Sundial), 0, node.Name);
            await CheckAcrossAsync(node.KillAsync);
            await node.RestartAsync();
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));

            // The others move to the lower of their two clocks at once, and the next leader has not seen the query.
            DikeTestNode[] others = [.. fit.Where(other => other != node)];
            await cluster.Client.Admin.Cluster.TransferLeadershipAsync(nameof(Sundial), 0, others[0].Name);
            await CheckAcrossAsync(async () =>
            {
                await node.KillAsync();
                await cluster.Client.Admin.Cluster.TransferLeadershipAsync(nameof(Sundial), 0, others[1].Name);
            });
            await node.RestartAsync();
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        }

        async Task CheckAcrossAsync(Func<Task> change)
        {
            (_, DateTimeOffset seen) = await key.LookAsync();
            await change();
            Assert.InRange(await key.MarkAsync(), seen, cluster.Now.AddSeconds(1));
        }
    }
}
