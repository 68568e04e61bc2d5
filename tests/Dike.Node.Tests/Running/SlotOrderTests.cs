using Dike.Node.Groups.Poison;
using Dike.Node.Identity;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Running;

/// <summary>An operator's way out of a slot that ends processes, by the public calls.</summary>
public sealed class SlotOrderTests
{
    private const int Group = 1;

    /// <summary>The attempt that a mark names when its slot is in quarantine.</summary>
    private const int Accused = 3;
    private const int IsQuarantined = 2410;

    [SlowFact]
    public async Task SkipAsync_SlotInQuarantineAndNobodyLeads_RejectedAndTheGroupServesAgain()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, KeepTheLog);
        long slot = await QuarantineAsync(cluster);

        Assert.Contains($"'dike skip --node {cluster.Addresses[0]} {Group} {slot}'", cluster.Logs[0].Single(IsQuarantined).Text, StringComparison.Ordinal);
        Assert.Contains("Tally.Add on key 'poisoned'", await cluster.Client.Admin.DescribeSlotAsync(Group, slot), StringComparison.Ordinal);
        await cluster.Client.Admin.SkipAsync(Group, slot);
        await cluster.Client.Admin.SkipAsync(Group, slot);

        Assert.Equal(0, await cluster.Client.Tally("poisoned").ReadAsync());
        Assert.Equal(6, await cluster.Client.Tally("k").AddAsync(1));
        Assert.EndsWith("skipped", await cluster.Client.Admin.DescribeSlotAsync(Group, slot), StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task RetryAsync_SlotInQuarantine_AppliedAfterAll()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, KeepTheLog);
        long slot = await QuarantineAsync(cluster);

        Assert.Equal("node-0", await cluster.Client.Admin.RetryAsync(Group, slot));

        Assert.Equal(7, await cluster.Client.Tally("poisoned").ReadAsync());

        // The client asks until its time is over. Whether a question is under way just then decides between the two kinds of error.
        await using DikeClient hasty = await DikeClient.ConnectAsync(cluster.Addresses, new DikeClientOptions { Timeout = TimeSpan.FromSeconds(5) });
        DikeException nothing = await Assert.ThrowsAnyAsync<DikeException>(() => hasty.Admin.RetryAsync(Group, slot));
        Assert.True(nothing is DikeUnavailableException { Outcome: Outcome.NotApplied } or DikeTimeoutException { Outcome: Outcome.Unknown }, nothing.ToString());
        Assert.Contains("not in quarantine", nothing.Message, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task SkipAsync_AllHaveAppliedIt_RefusedThroughAnyNode()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, KeepTheLog);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await cluster.Client.Tally("poisoned").AddAsync(7);
        await cluster.Client.Tally("poisoned").AddAsync(1);
        IDikeAdmin follower = cluster.Nodes[(await cluster.LeaderOfAsync("Tally", 0) + 1) % 3]!.Client.Admin;
        long slot = await FindAsync(follower, "'poisoned'");

        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => follower.SkipAsync(Group, slot));

        Assert.Contains($"has applied slot {slot}", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(8, await cluster.Client.Tally("poisoned").ReadAsync());
        Assert.Contains("no command", (await Assert.ThrowsAsync<CommandRejectedException>(() => follower.SkipAsync(Group, 1))).Message, StringComparison.Ordinal);
        Assert.Contains("not decided", (await Assert.ThrowsAsync<CommandRejectedException>(() => follower.SkipAsync(Group, 1_000_000))).Message, StringComparison.Ordinal);
    }

    /// <summary>Ordered without a look, such a skip would halt the group on every node.</summary>
    [Fact]
    public async Task SkipAsync_SlotLiesWithinASnapshot_Refused()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => options.SnapshotEverySlots = 4);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1);
        for (int add = 0; add < 12; add++)
        {
            await cluster.Client.Tally("k").AddAsync(1);
        }

        string reason = "";
        await Eventually.GetAsync(
            async () => reason = (await Assert.ThrowsAsync<CommandRejectedException>(() => cluster.Client.Admin.SkipAsync(Group, 1))).Message,
            message => message.Contains("within the snapshot", StringComparison.Ordinal),
            "a snapshot");

        Assert.Equal(13, await cluster.Client.Tally("k").AddAsync(1));
    }

    /// <summary>After half a second of quiet, a replica's snapshot would cover the slot, which could then not be described.</summary>
    private static void KeepTheLog(int node, DikeNodeOptions options) => options.SavesAtRest = false;

    /// <summary>Has a node of a cluster of one start as after its process died of a command again and again.</summary>
    private static async Task<long> QuarantineAsync(TestCluster cluster)
    {
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1);
        await cluster.Client.Tally("k").AddAsync(5);
        await cluster.Client.Tally("poisoned").AddAsync(7);
        long slot = await FindAsync(cluster.Client.Admin, "'poisoned'");
        await cluster.AbortNodeAsync(0);
        using (DataDirectory directory = DataDirectory.Open(cluster.DirectoryOf(0)))
        {
            new ApplyMarks(directory, new NodeIdentity(TestCluster.NameOf(0), 1, 2), new ShardQueue(1)).Save(new GroupId(Group), new ApplyMark(new Slot(slot), new Slot(slot), Accused));
        }

        await cluster.StartAllAsync();
        await Eventually.TrueAsync(() => cluster.Logs[0].Count(IsQuarantined) > 0, "the quarantine");
        return slot;
    }

    private static async Task<long> FindAsync(IDikeAdmin admin, string what)
    {
        for (long slot = 1; ; slot++)
        {
            try
            {
                if ((await admin.DescribeSlotAsync(Group, slot)).Contains(what, StringComparison.Ordinal))
                {
                    return slot;
                }
            }
            catch (CommandRejectedException refused) when (refused.Message.Contains("no command", StringComparison.Ordinal))
            {
                // The first entries of a log are the group's own.
            }
        }
    }
}
