using Dike.Node.Identity;
using Dike.Node.Persistence;
using Dike.Node.Recovery;
using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Tests.Faults;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Tests.Recovery;

/// <summary>The recovery of a directory whose disk has lost something, or that is killed: it is refused, or the next run finishes it.</summary>
public sealed class MajorityRecoveryTests
{
    private const string Place = "/data";
    private static readonly GroupId[] Groups = [GroupId.Directory, new(1), new(2)];
    private static readonly WriteAheadLogOptions Options = new() { SegmentBytes = 64 << 10, IdleMarkDelay = Timeout.InfiniteTimeSpan, PreparesAtOnce = true };

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ApplyAsync_KilledAtEveryOperation_TheNextRunFinishesItOrNothingHasChanged(bool keepNames)
    {
        int operations = 0;
        int begun = 0;
        for (bool crashed = true; crashed; operations++)
        {
            FaultyFileSystem disk = await MakeAsync();
            int seen = 0;
            int at = operations;
            disk.Plan(_ => seen++ == at, FaultKind.Crash, keepNames: keepNames);
            await KillAsync(disk);
            crashed = seen > at;

            disk = disk.AfterCrash();
            (bool isBegun, Guid clusterId, int alone) = Look(disk);
            bool isDone = clusterId != Remains.Cluster.ClusterId;
            Assert.True(isBegun || alone == (isDone ? Groups.Length : 0), $"killed at operation {at}: {alone} of {Groups.Length} groups are alone in cluster {clusterId}, and nothing says so");
            Assert.False(isBegun && isDone, $"killed at operation {at}: done, and still to be done");
            begun += isBegun ? 1 : 0;

            using (DataDirectory directory = DataDirectory.Open(Place, disk))
            {
                Assert.Equal(!isDone, (await MajorityRecovery.ApplyAsync(directory, beginsLostAnew: false, Options)).IsApplied);
            }

            (isBegun, clusterId, alone) = Look(disk);
            Assert.Equal((false, Groups.Length), (isBegun, alone));
            Assert.NotEqual(Remains.Cluster.ClusterId, clusterId);
        }

        Tried.CrashPoints(operations - 1);
        Assert.InRange(operations, 15, 100);
        Assert.InRange(begun, 8, operations - 3);
    }

    /// <summary>Whoever runs it again, because the node does not start, need not know what was wanted the first time; and is told the same before it is done.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ApplyAsync_KilledBeforeItWroteTheJournal_TheNextRunRemembersWhetherLostGroupsBeginAnew(bool beginsLostAnew)
    {
        FaultyFileSystem disk = await MakeAsync(replicas: 1, GroupId.Directory);
        disk.Plan(FaultyFileSystem.IsBatchWrite, FaultKind.Crash);
        await KillAsync(disk, beginsLostAnew);

        using DataDirectory directory = DataDirectory.Open(Place, disk.AfterCrash());
        RecoveryReport said = MajorityRecovery.Look(directory, beginsLostAnew: false);
        RecoveryReport done = await MajorityRecovery.ApplyAsync(directory, beginsLostAnew: false, Options);

        Assert.Equal((false, true), (said.IsApplied, done.IsApplied));
        Assert.Equal(said.NextClusterId, done.NextClusterId);
        Assert.Equal([beginsLostAnew], said.Lost.Select(lost => lost.BeginsAnew));
        Assert.Equal([beginsLostAnew], done.Lost.Select(lost => lost.BeginsAnew));
    }

    /// <summary>Only those that are given up could give the entry back. A node that was made the only member all the same would never start again.</summary>
    [Fact]
    public async Task ApplyAsync_TheDiskHasLostAnEntry_RefusesAndChangesNothing()
    {
        const string Segment = $"{Place}/journal/0000000001.segment";
        FaultyFileSystem disk = await MakeAsync();
        byte[] damaged = [.. disk.BytesOf(Segment)];
        damaged[damaged.AsSpan().LastIndexOf(Remains.CreateRing("r", 2, 3)) + 1] ^= 1;
        disk.Damage(Segment, damaged);
        IReadOnlyDictionary<string, string> before = disk.Fingerprint();

        using DataDirectory directory = DataDirectory.Open(Place, disk);
        DikeStorageException refusal = await Assert.ThrowsAsync<DikeStorageException>(() => MajorityRecovery.ApplyAsync(directory, beginsLostAnew: false, Options));

        Assert.Contains("group 1 slots 2..2", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, disk.Fingerprint());
    }

    private static async Task KillAsync(FaultyFileSystem disk, bool beginsLostAnew = false)
    {
        try
        {
            using DataDirectory directory = DataDirectory.Open(Place, disk);
            await MajorityRecovery.ApplyAsync(directory, beginsLostAnew, Options);
        }
        catch (Exception exception) when (exception is DikeStorageException or IOException)
        {
            // Killed: the next process finds what is there.
        }
    }

    /// <summary>Whether a recovery is under way, which cluster the directory belongs to, and how many groups have this node as their only member.</summary>
    private static (bool IsBegun, Guid ClusterId, int Alone) Look(FaultyFileSystem disk)
    {
        using DataDirectory directory = DataDirectory.Open(Place, disk);
        ClusterMembership membership = NodeFiles.ReadKnown(directory).Membership!;
        Dictionary<GroupId, RecoveredState> logs = JournalReplay.Run(OpenJournal(directory)).Groups;
        int alone = Groups.Count(group => logs.TryGetValue(group, out RecoveredState? log) && log.Members is [{ Node: "a", Incarnation: 11 }]);
        Assert.All(Groups[..2], group => Assert.Equal(EntryKind.Commands, logs[group].Log[1].Kind));
        return (RecoveryMark.Unfinished(directory, membership) is not null, membership.ClusterId, alone);
    }

    /// <summary>A directory with a ring of two partitions, of which one has not written anything yet.</summary>
    private static Task<FaultyFileSystem> MakeAsync() => MakeAsync(replicas: 3, Groups[..2]);

    /// <summary>A directory with a ring of two partitions, whose journal has records of <paramref name="written"/>.</summary>
    private static async Task<FaultyFileSystem> MakeAsync(int replicas, params GroupId[] written)
    {
        FaultyFileSystem disk = new();
        using DataDirectory directory = DataDirectory.Open(Place, disk);
        Documents.Write(directory, NodeFiles.IdentityDocument, Remains.Self.Write);
        Documents.Write(directory, NodeFiles.MembershipDocument, Remains.Cluster.Write);
        WriteAheadLog journal = OpenJournal(directory);
        journal.Recover(_ => { });
        journal.Start(_ => { }, error => Assert.Fail(error.Message));
        byte[] command = Remains.CreateRing("r", 2, replicas);
        journal.Append([.. written.SelectMany(group => Remains.Follower(command).Select(write => new LogRecord(group, write)))]);
        await journal.DisposeAsync();
        return disk;
    }

    private static WriteAheadLog OpenJournal(DataDirectory directory) =>
        WriteAheadLog.Open(directory, new StoreIdentity(Remains.Cluster.ClusterId, Remains.Self.Name, Remains.Self.Incarnation), Options, NullLogger.Instance);
}
