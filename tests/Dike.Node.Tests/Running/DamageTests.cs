using Dike.Storage.Files;
using static Dike.Node.Tests.Running.DamagedCluster;

namespace Dike.Node.Tests.Running;

/// <summary>
/// One of three nodes finds its data directory damaged: it refuses to start, or comes back from what the others have. Never does a caller get a wrong answer, and the cluster takes commands all
/// the time.
/// </summary>
public sealed class DamageTests
{
    private const int JournalIsDamaged = 2108;
    private const int CannotBeSpared = 2109;
    private const int HasLostEntries = 2112;
    private const int HasGotThemBack = 2113;

    /// <summary>What looks like the file of a newer release is refused. Every other loss is made good by the others.</summary>
    [SlowFact]
    public Task Start_AnyDamageOfTheJournal_EndsInRepairOrRefusal() => TryAllAsync("journal/0000000001.segment", leastRepairs: 7);

    [SlowFact]
    public async Task Start_SyncedBlockLost_ComesBackFromTheOthersAndKeepsTheFiles()
    {
        await using TestCluster cluster = await StartAsync();
        await cluster.Client.Tally("k").AddAsync(3);
        (string file, byte[] whole) = await DamageJournalAsync(cluster, 1);

        await cluster.StartNodeAsync(1);
        await cluster.ReadyAsync();

        Assert.Equal(4, await cluster.Client.Tally("k").AddAsync(1));
        await cluster.RequireEqualReplicasAsync("the end");
        Assert.Contains("block", cluster.Logs[1].Single(JournalIsDamaged).Text, StringComparison.Ordinal);
        string aside = Assert.Single(System.IO.Directory.GetDirectories(cluster.DirectoryOf(1), "damaged-*"));
        Assert.Contains(aside, cluster.Logs[1].Single(IsSetAside).Text, StringComparison.Ordinal);
        Assert.Equal(whole.Length, new FileInfo(Path.Combine(aside, "journal", Path.GetFileName(file))).Length);
    }

    /// <summary>The node holds the only replica of a partition, so it could never be spared as a whole. In the end the group needs its vote.</summary>
    [SlowFact]
    public async Task Start_HeaderOfARecordLost_OnlyItsGroupLearnsAnew()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, KeepInSmallJournal);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await cluster.RequireEqualReplicasAsync("the ring was made");
        await cluster.Client.Admin.CreateRingAsync("Tally", 3, 1, "alone");
        ITally[] alone = [.. Enumerable.Range(0, 20).Select(key => cluster.Client.Tally($"k{key}", new DikeCallOptions { Ring = "alone" }))];
        await Task.WhenAll(alone.Select(static tally => tally.AddAsync(7)));

        // Each of those writes down what is decided with its next tick, and nothing after that.
        await Eventually.TrueAsync(() => JournalBytes.FindRecords(ReadShared(Newest(cluster, 1, "journal/0000000001.segment")!))
            .LastOrDefault(static found => found.Header.Group.Value > 1).Header.Kind == RecordKind.Decided, "the last record of the partition");
        await AddAsync(cluster, after: 0);
        await cluster.RequireEqualReplicasAsync("the beginning");
        await cluster.StopNodeAsync(1);
        string file = await LoseEntryAsync(cluster, 1, ^2, isInHeader: true);

        await cluster.StartAllAsync();

        Assert.Matches(@"\[(0, )?1\]", cluster.Logs[1].Single(IsSalvaged).Text);
        Assert.True(File.Exists(JournalFiles.KeptAs(file)));
        await Eventually.TrueAsync(() => cluster.Logs[1].Lines.Any(static line => line.Text.Contains("group 1 is in configuration 2", StringComparison.Ordinal)), "the vote");
        Assert.All(await Task.WhenAll(alone.Select(static tally => tally.ReadAsync())), static sum => Assert.Equal(7, sum));
        await cluster.StopNodeAsync(2);
        await AddAsync(cluster, after: Adds);
        Assert.Equal(0, cluster.Logs[1].Count(IsSetAside));
    }

    /// <summary>Only the payload of an entry is gone: the node keeps everything else, its vote above all, and gets back just that.</summary>
    [Fact]
    public async Task Start_PayloadOfAnEntryLost_IsRepairedWithoutSettingAnythingAside()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, KeepInSmallJournal);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await cluster.RequireEqualReplicasAsync("the ring was made");
        await AddAsync(cluster, after: 0);
        await cluster.StopNodeAsync(1);
        string file = await LoseEntryAsync(cluster, 1, ^2);

        await cluster.StartNodeAsync(1);
        await cluster.ReadyAsync();

        await Eventually.TrueAsync(() => cluster.Logs[1].Count(HasGotThemBack) == 1, "the entry");
        Assert.Contains(file, cluster.Logs[1].Single(HasLostEntries).Text, StringComparison.Ordinal);
        Assert.Equal(0, cluster.Logs[1].Count(JournalIsDamaged) + cluster.Logs[1].Count(IsSetAside));
        await AddAsync(cluster, after: Adds);
        await cluster.RequireEqualReplicasAsync("the end");
    }

    /// <summary>The third is away: everything that was acknowledged is there all the same, because each of the two has what the other lacks.</summary>
    [SlowFact]
    public async Task Start_TwoOfThreeLostDifferentEntries_GoOnWithoutTheThird()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, KeepInSmallJournal);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await cluster.RequireEqualReplicasAsync("the ring was made");
        await AddAsync(cluster, after: 0);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.StopNodeAsync));
        await LoseEntryAsync(cluster, 1, 1);
        await LoseEntryAsync(cluster, 2, ^1);

        await cluster.StartNodeAsync(1);
        await cluster.StartNodeAsync(2);
        await AddAsync(cluster, after: Adds);

        Assert.All(cluster.Logs[1..], log => Assert.Equal((1, 1, 0), (log.Count(HasLostEntries), log.Count(HasGotThemBack), log.Count(JournalIsDamaged))));
        await cluster.StartAllAsync();
        await cluster.RequireEqualReplicasAsync("the end");
    }

    /// <summary>Were both to give up what they voted, nobody could ever lead again: their files must stay where they are, for whoever can restore one.</summary>
    [SlowFact]
    public async Task Start_TwoOfThreeDamaged_BothWaitAndNothingIsLost()
    {
        await using TestCluster cluster = await StartAsync();
        await cluster.Client.Tally("k").AddAsync(3);
        (string File, byte[] Bytes)[] whole = [await DamageJournalAsync(cluster, 1), await DamageJournalAsync(cluster, 2)];

        foreach (int node in new[] { 1, 2 })
        {
            await cluster.StartNodeAsync(node);
            await Eventually.TrueAsync(() => cluster.Logs[node].Lines.Any(line => line.EventId == CannotBeSpared), $"the reason of node {node}");
        }

        foreach (int node in new[] { 1, 2 })
        {
            Assert.False(cluster.Nodes[node]!.Ready.IsCompleted);
            await cluster.StopNodeAsync(node);
            Assert.Empty(System.IO.Directory.GetDirectories(cluster.DirectoryOf(node), "damaged-*"));
            await File.WriteAllBytesAsync(whole[node - 1].File, whole[node - 1].Bytes, TestContext.Current.CancellationToken);
        }

        await cluster.StartAllAsync();
        Assert.Equal(4, await cluster.Client.Tally("k").AddAsync(1));
    }

    [SlowFact]
    public async Task Start_HoldsTheOnlyReplicaOfAPartition_Waits()
    {
        await using TestCluster cluster = await StartAsync();
        await cluster.Client.Admin.CreateRingAsync("Tally", 3, 1, "alone");
        (string file, byte[] whole) = await DamageJournalAsync(cluster, 1);

        await cluster.StartNodeAsync(1);
        await Eventually.TrueAsync(
            () => cluster.Logs[1].Lines.Any(line => line.EventId == CannotBeSpared && line.Text.Contains("of ring 'alone' is nowhere else", StringComparison.Ordinal)),
            "the reason");

        await cluster.StopNodeAsync(1);
        await File.WriteAllBytesAsync(file, whole, TestContext.Current.CancellationToken);
        await cluster.StartAllAsync();
    }

    /// <summary>Changes a bit in the payload of commands of the first partition, or in the header before it: of one of the records that hold any, in their order. Returns the file.</summary>
    /// <remarks>The node must have been in step before those commands: one that joins late gets them all in a record of another kind.</remarks>
    private static async Task<string> LoseEntryAsync(TestCluster cluster, int node, Index record, bool isInHeader = false)
    {
        string file = Newest(cluster, node, "journal/0000000001.segment")!;
        byte[] bytes = await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken);
        (int at, RecordHeader header) = JournalBytes.FindRecords(bytes).Where(found => found.Header is { Kind: RecordKind.Accept, Group.Value: 1 }).ToArray()[record];
        bytes[isInHeader ? at : at + RecordHeader.Bytes + header.OutlineBytes] ^= 1;
        await File.WriteAllBytesAsync(file, bytes, TestContext.Current.CancellationToken);
        return file;
    }

    private static void KeepInSmallJournal(int node, DikeNodeOptions options) => (options.OpenStore, options.SavesAtRest) = (OpenSmall, false);
}
