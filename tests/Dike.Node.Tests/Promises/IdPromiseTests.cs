using Dike.Node.Tests.Running;
using static Dike.Node.Tests.Promises.Evidence;
using static Dike.Node.Tests.Promises.PromiseCluster;

namespace Dike.Node.Tests.Promises;

/// <summary>Ids and random numbers never repeat, whatever keys, partitions and rings draw them at the same moment.</summary>
[Collection(nameof(PromiseCluster))]
public sealed class IdPromiseTests(PromiseCluster cluster) : IAsyncLifetime
{
    /// <summary>Brings all partitions of both rings to one slot, as in a new cluster. A seed that they shared would not show otherwise.</summary>
    public async ValueTask InitializeAsync()
    {
        RingRoute ring = await cluster.RouteAsync();
        string[] keys = [.. KeysOf("align").DistinctBy(ring.PartitionOf)];
        IWitness[] partitions = [.. Rings.SelectMany(_ => keys, (name, key) => cluster.Client.Witness(key, new() { Ring = name }))];
        Sight[] sights = await Task.WhenAll(partitions.Select(witness => witness.LookAsync()));
        long last = sights.Max(sight => sight.Index);
        IEnumerable<IWitness> gaps = partitions.SelectMany((witness, at) => Enumerable.Repeat(witness, (int)(last - sights[at].Index)));
        foreach (IWitness[] burst in gaps.Chunk(1_024))
        {
            await Task.WhenAll(burst.Select(witness => witness.JoinAsync("")));
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Commands_NeverDrawTheSame()
    {
        Sight[] sights = await cluster.CallAsync(Calls, (dike, call) => dike.Witness(KeyOf("draw", call), RingOf(call)).LookAsync());

        RequireUnique([.. sights.Select(sight => sight.Draw)]);
        RequireAll("a GUID has the layout of version 4", sights, sight => sight.Draw.First is { Version: 4, Variant: >= 8 and <= 11 });
    }

    [Fact]
    public async Task Transactions_NeverDrawTheSame()
    {
        // Five keys in four partitions put two into one. The first key comes twice, and once more in the other ring.
        await cluster.CallAsync(FewCalls, (dike, call) => dike.TransactAsync(tx =>
        {
            foreach (int key in (int[])[0, 1, 2, 3, 4, 0])
            {
                tx.Witness(KeyOf("draw-tx", (10 * call) + (2 * key))).Look();
            }

            tx.Witness(KeyOf("draw-tx", 10 * call), Rings[1]).Look();
        }));

        RequireUnique([.. (await cluster.Client.SightsAsync("draw-tx", 7 * FewCalls)).Select(sight => sight.Draw)]);
    }

    [Fact]
    public async Task TimersOfOneInstant_NeverDrawTheSame()
    {
        // A timer that is set after the instant fires at once, which does no harm.
        DateTimeOffset due = DateTimeOffset.UtcNow + (Calls * TimeSpan.FromMilliseconds(0.5));
        await cluster.CallAsync(Calls, (dike, call) => dike.Witness(KeyOf("draw-timer", call), RingOf(call)).LookAtAsync(due, ""));

        RequireUnique([.. (await cluster.Client.SightsAsync("draw-timer", Calls)).Select(sight => sight.Draw)]);
    }

    [Fact]
    public async Task MessagesRequestsAndResults_NeverDrawTheSame()
    {
        Sight[] sights = await LeaveEverythingAsync("draw-work");

        RequireUnique([.. sights.Where(sight => sight.Trigger != Trigger.Call).Select(sight => sight.Draw)]);
    }

    [Fact]
    public async Task EveryCommand_HasACommandIdOfItsOwn()
    {
        Sight[] sights = await LeaveEverythingAsync("command-id");

        RequireUnique("command ids", sights.Select(sight => sight.CommandId));
    }

    [Fact]
    public async Task WorkflowsRoundsAndChildren_NeverDrawTheSame()
    {
        Round[][] rounds = await cluster.CallAsync(FewCalls / 2, (dike, call) => RunErrandAsync(dike, $"draw-flow/{call}"));

        RequireUnique([.. rounds.SelectMany(all => all).Select(round => round.Draw)]);
        RequireUnique("ids of steps", rounds.SelectMany(all => all).Select(round => round.Effect));
    }

    [Fact]
    public async Task EffectsAndRequests_HaveUniqueIds()
    {
        Guid[][] ids = await cluster.CallAsync(FewCalls, async (dike, call) =>
        {
            string key = KeyOf("work-id", call);
            Guid[] alone = await dike.Witness(key, RingOf(call)).OrderTwinsAsync(key);
            TransactionResult<Guid[]>[] together = await dike.TransactAsync(tx => new[]
            {
                tx.Witness(key).OrderTwins(key),
                tx.Witness(key).OrderTwins(key),
                tx.Witness(key, Rings[1]).OrderTwins(key),
            });
            return (Guid[])[.. alone, .. together.SelectMany(one => one.Value)];
        });

        RequireUnique("ids", ids.SelectMany(all => all));
        await cluster.Client.SightsAsync("work-id", 4 * 6 * FewCalls);
    }

    [Fact]
    public async Task Events_HaveUniqueIds()
    {
        await cluster.CallAsync(Calls, (dike, call) => dike.Witness(KeyOf("event-id", call), RingOf(call)).AnnounceAsync(call));

        Guid[] ids = await EventIdsAsync(cluster.Client, "event-id");

        Assert.Equal(Calls, ids.Length);
        RequireUnique("ids of events", ids);
    }

    [Fact]
    public async Task Restart_RepeatsNoDrawOrId()
    {
        Harvest before = await HarvestAsync(cluster.Client, "restart-1");
        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.Nodes.StopNodeAsync));
        await cluster.Nodes.StartAllAsync();

        Harvest after = await HarvestAsync(cluster.Client, "restart-2");

        RequireUnique([.. before.Draws, .. after.Draws]);
        RequireUnique("ids", before.Ids.Concat(after.Ids));
        RequireUnique("command ids", before.CommandIds.Concat(after.CommandIds));
    }

    [Fact]
    public async Task TwoRestoresOfOneBackup_RepeatNoDrawOrId()
    {
        Harvest before = await HarvestAsync(cluster.Client, "restore-1");
        byte[] backup = await cluster.BackUpAsync();
        await using TestCluster one = await cluster.RestoreAsync(backup);
        await using TestCluster other = await cluster.RestoreAsync(backup);
        await Task.WhenAll(one.Client.Admin.ResumeEffectsAsync(), other.Client.Admin.ResumeEffectsAsync());

        IDikeClient[] clusters = [cluster.Client, one.Client, other.Client];
        Harvest[] all = [before, .. await Task.WhenAll(clusters.Select(dike => HarvestAsync(dike, "restore-2")))];

        RequireUnique([.. all.SelectMany(harvest => harvest.Draws)]);
        RequireUnique("ids", all.SelectMany(harvest => harvest.Ids));
        RequireUnique("command ids", all.SelectMany(harvest => harvest.CommandIds));
        Assert.Equal(await EventIdsAsync(cluster.Client, "restore-1"), await EventIdsAsync(one.Client, "restore-1"));
        RequireAll("the index continues above the backup", all[2].LastIndexes, last => last.Value > before.LastIndexes[last.Key]);
    }

    /// <summary>Two rounds and two children.</summary>
    private static async Task<Round[]> RunErrandAsync(IDikeClient dike, string key)
    {
        await dike.Errand(key).StartRunAsync(rounds: 2, children: 2, nudges: 0, done: []);
        return (await dike.Errand(key).WaitForRunAsync()).Rounds;
    }

    private static async Task<Guid[]> EventIdsAsync(IDikeClient dike, string test) =>
        [.. (await dike.EventsAsync(test)).Select(one => one.Id).Order()];

    /// <summary>Makes a cluster draw in every way.</summary>
    private static async Task<Harvest> HarvestAsync(IDikeClient dike, string test)
    {
        await Task.WhenAll(Enumerable.Range(0, FewCalls).Select(
            call => dike.Witness(KeyOf(test, call), RingOf(call)).LeaveEverythingAsync(Conduct.Succeed)));
        Round[][] errands = await Task.WhenAll(Enumerable.Range(0, 8).Select(call => RunErrandAsync(dike, $"{test}-flow/{call}")));
        Testimony[] keys = await dike.TestimoniesAsync(test, Witness.SightsOfEverything * FewCalls);
        Sight[] sights = [.. keys.SelectMany(key => key.Sights)];
        Round[] rounds = [.. errands.SelectMany(all => all)];
        IEnumerable<Guid> work = sights.Where(sight => sight.Trigger is Trigger.Answer or Trigger.EffectResult).Select(sight => sight.Work);
        return new Harvest(
            [.. sights.Select(sight => sight.Draw), .. rounds.Select(round => round.Draw)],
            [.. work, .. rounds.Select(round => round.Effect), .. await EventIdsAsync(dike, test)],
            [.. sights.Select(sight => sight.CommandId)],
            keys.GroupBy(key => (key.Ring, key.Sights[0].Partition))
                .ToDictionary(partition => partition.Key, partition => partition.Max(key => key.Sights[^1].Index)));
    }

    private async Task<Sight[]> LeaveEverythingAsync(string test)
    {
        await cluster.CallAsync(FewCalls, (dike, call) => dike.Witness(KeyOf(test, call), RingOf(call)).LeaveEverythingAsync(Conduct.Succeed));
        return await cluster.Client.SightsAsync(test, Witness.SightsOfEverything * FewCalls);
    }

    private sealed record Harvest(Draw[] Draws, Guid[] Ids, string[] CommandIds, Dictionary<(string Ring, int Partition), long> LastIndexes);
}
