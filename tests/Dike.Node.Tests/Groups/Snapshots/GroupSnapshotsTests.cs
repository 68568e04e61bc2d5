using Dike.Node.Groups;
using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Snapshots;

/// <summary>Whole groups that take snapshots every few slots: the log is cut, a start begins behind it, and who lacks what was cut gets the state.</summary>
public sealed class GroupSnapshotsTests
{
    internal static readonly GroupOptions Options = new() { SnapshotEverySlots = 8, SnapshotBlockBytes = 64, SnapshotBytesPerTurn = 50 };
    private static readonly GroupId Group = new(1);

    [Fact]
    public void Run_ManySlots_CutsTheLogAndKeepsTwo()
    {
        var harness = new GroupHarness(3, options: Options);
        Append(harness, 40);
        harness.RunUntil(() => harness.Nodes.All(node => node.Core.Log.IsQuiet));

        Assert.All(harness.Nodes, node =>
        {
            Assert.Equal(ISnapshotStore.Kept, node.Snapshots.List(Group).Count);
            Assert.NotNull(node.Recovered.Snapshot);
            Assert.True(node.Recovered.Log.Count < 24, $"{node.Recovered.Log.Count} batches in the log");
        });
        Assert.Single(harness.Nodes.Select(node => node.Recovered.Snapshot!.ToString()).Distinct());
    }

    [Fact]
    public void TakeSnapshot_NoneIsDue_IsSavedAndTheNextIsDueWhenItWouldHaveBeen()
    {
        var harness = new GroupHarness(1, options: Options with { SnapshotEverySlots = 32 });
        Append(harness, 3);
        HarnessNode node = harness.Nodes[0];
        Assert.Null(node.Recovered.Snapshot);
        Slot asked = node.Core.AppliedRing.Applied;

        Assert.Null(node.TakeSnapshot());
        harness.RunUntil(() => node.Recovered.Snapshot is not null);

        Assert.Equal(asked, node.Recovered.Snapshot!.Slot);
        Append(harness, 15);
        harness.RunUntil(() => node.Recovered.Snapshot!.Slot.Value == 32);
        Assert.Equal([asked.Value, 32], node.Snapshots.List(Group).Select(slot => slot.Value).Order());
    }

    [Fact]
    public void TakeSnapshot_OneIsOnItsWayOrNothingIsNew_SaysSo()
    {
        var harness = new GroupHarness(1, options: Options with { SnapshotEverySlots = 32 });
        Append(harness, 3);
        HarnessNode node = harness.Nodes[0];

        Assert.Null(node.TakeSnapshot());
        Assert.Contains("on its way", node.TakeSnapshot(), StringComparison.Ordinal);
        harness.RunUntil(() => node.Recovered.Snapshot is not null);
        Assert.Contains("already", node.TakeSnapshot(), StringComparison.Ordinal);
    }

    [Fact]
    public void Start_BehindASnapshot_HasTheStateOfOneThatNeverStopped()
    {
        var harness = new GroupHarness(1, options: Options);
        Caller caller = Append(harness, 20);
        string before = harness.HashOfAll();

        harness.Crash(harness.Nodes[0]);
        harness.Start(harness.Nodes[0]);
        harness.ElectLeader();

        Assert.NotNull(harness.Nodes[0].Recovered.Snapshot);
        Assert.Equal(before, harness.HashOfAll());
        Assert.Equal(20, Calls.Values(harness.CallLeader(Calls.Query(Ledger.ReadTokens))).Length);
        Assert.Equal(21, Calls.Value(harness.CallLeader(caller.Command(Ledger.Append, 99))));
    }

    [Fact]
    public void Start_RetryOfACommandBeforeTheSnapshot_GetsTheFirstAnswer()
    {
        var harness = new GroupHarness(1, options: Options);
        Caller caller = harness.NewCaller();
        Call first = caller.Command(Ledger.Append, 1);
        Assert.Equal(1, Calls.Value(harness.CallLeader(first)));
        Append(harness, 30);
        harness.Crash(harness.Nodes[0]);
        harness.Start(harness.Nodes[0]);

        CallResult again = harness.CallLeader(first);

        Assert.Equal((CallStatus.Done, 1L), (again.Status, Calls.Value(again)));
    }

    [Fact]
    public void Receive_LaggardBehindTheCut_InstallsTheStateInVerifiedBlocks()
    {
        var harness = new GroupHarness(3, options: Options);
        Append(harness, 3);
        HarnessNode laggard = harness.Nodes.First(node => !node.Core.IsLeader);
        harness.Crash(laggard);
        Append(harness, 40);
        harness.Start(laggard);
        harness.RunUntil(() => laggard.Core.AppliedRing.Applied == harness.Leader?.Core.AppliedRing.Applied);

        Assert.True(laggard.Recovered.Snapshot!.Slot.Value > 20, $"{laggard.Recovered.Snapshot}");
        int largest = harness.Network.Sent.Where(packet => packet.IsOfGroup).Select(packet => packet.DecodeOfGroup()).OfType<SnapshotBlocks>().Max(blocks => blocks.Blocks.Sum(block => block.Bytes.Length));
        Assert.InRange(largest, 1, 64);
        harness.HashOfAll();

        harness.Crash(laggard);
        harness.Start(laggard);
        harness.HashOfAll();
    }

    /// <summary>Only the leader offers it, and one node's disk and link are slower than those of all.</summary>
    [Fact]
    public void Receive_SeveralMembersHaveTheSnapshot_AllGiveBlocks()
    {
        var harness = new GroupHarness(3, options: Options);
        Append(harness, 3);
        HarnessNode laggard = harness.Nodes.First(node => !node.Core.IsLeader);
        harness.Crash(laggard);
        Append(harness, 40);
        harness.RunUntil(() => harness.Nodes.All(node => !node.IsUp || node.Core.Log.IsQuiet));

        harness.Start(laggard);
        harness.RunUntil(() => laggard.Core.AppliedRing.Applied == harness.Leader?.Core.AppliedRing.Applied);

        int[] given = [.. harness.Nodes.Select(node => harness.Network.Sent.Count(packet => packet.From == node.Id && packet.IsOfGroup && packet.DecodeOfGroup() is SnapshotBlocks { Blocks.Length: > 0 }))];
        Assert.All(harness.Nodes, node => Assert.Equal(node != laggard, given[node.Index] > 3));
    }

    /// <summary>It would leave out its own snapshots for somebody whom that does not help.</summary>
    [Fact]
    public void Receive_AskedForASnapshotThatIsNotHere_DoesNotKeepTheLog()
    {
        var harness = new GroupHarness(3, options: Options);
        Append(harness, 10);
        HarnessNode leader = harness.Leader!;
        harness.RunUntil(() => harness.Nodes.All(node => node.Core.Log.IsQuiet));
        SnapshotInfo own = leader.Core.Log.Replica.Snapshot!;
        ReplicaId asker = harness.Nodes.First(node => node != leader).Id;

        leader.Receive(asker, new SnapshotBlockAsked(own.Slot, own.ContentHash + 1, 0, 1));
        Assert.True(leader.Core.Log.IsQuiet);

        leader.Receive(asker, new SnapshotBlockAsked(own.Slot, own.ContentHash, 0, 1));
        Assert.False(leader.Core.Log.IsQuiet);
    }

    /// <summary>Its own next start would find no state either, so it must not wait until a snapshot is due.</summary>
    [Fact]
    public void Read_StoreCannotGiveTheSnapshotThatTheLogStartsBehind_TakesANewOne()
    {
        var harness = new GroupHarness(3, options: Options);
        Append(harness, 3);
        HarnessNode laggard = harness.Nodes.First(node => !node.Core.IsLeader);
        harness.Crash(laggard);
        Append(harness, 43);
        HarnessNode[] others = [.. harness.Nodes.Where(node => node.IsUp)];
        Assert.All(others, node => Assert.True(node.Core.AppliedRing.Applied > node.Recovered.Snapshot!.Slot));
        Array.ForEach(others, node => node.Snapshots = new MemorySnapshotStore());

        harness.Start(laggard);

        harness.RunUntil(() => laggard.Core.AppliedRing.Applied == harness.Leader?.Core.AppliedRing.Applied);
        harness.HashOfAll();
    }

    [Fact]
    public void Receive_LeaderGoneWithItsSnapshotHalfSent_GoesOnWithTheOther()
    {
        var harness = new GroupHarness(3, options: Options with { SnapshotWindowBlocks = 1 });
        Append(harness, 3);
        HarnessNode laggard = harness.Nodes.First(node => !node.Core.IsLeader);
        harness.Crash(laggard);
        Append(harness, 40);
        HarnessNode donor = harness.Leader!;
        harness.Start(laggard);
        for (int steps = 0; !BlocksTo(laggard) && steps < 10_000; steps++)
        {
            if (!harness.Network.DeliverOne(_ => 0) && !harness.Nodes.Where(node => node.IsUp).Any(node => node.Sync()))
            {
                harness.TickAll();
            }
        }

        Assert.True(BlocksTo(laggard), "no block was ever sent");
        harness.Crash(donor);
        harness.RunUntil(
            () => laggard.Core.AppliedRing.Applied == harness.Leader?.Core.AppliedRing.Applied && laggard.Core.AppliedRing.Applied.Value > 40);
        harness.HashOfAll();

        bool BlocksTo(HarnessNode node) => harness.Network.Sent.Any(packet => packet.To == node.Id && packet.IsOfGroup && packet.DecodeOfGroup() is SnapshotBlocks { Blocks.Length: > 0 });
    }

    /// <summary>Verifying and building a large state takes seconds: a turn that did it would keep all groups of the node from sending heartbeats.</summary>
    [Fact]
    public void Receive_LastBlockOfADamagedSnapshot_IsFoundByTheStoreAndFetchedAnew()
    {
        var harness = new GroupHarness(3, options: Options);
        Append(harness, 1);
        HarnessNode laggard = harness.Nodes.First(node => !node.Core.IsLeader);
        harness.Crash(laggard);
        Append(harness, 40);
        HarnessNode[] donors = [.. harness.Nodes.Where(node => node.IsUp)];
        harness.RunUntil(() => donors.All(donor => donor.Core.Log.IsQuiet));
        MemorySnapshotStore[] whole = [.. donors.Select(donor => donor.Snapshots)];
        Array.ForEach(donors, donor => donor.Snapshots = Damaged(donor.Snapshots, donor.Recovered.Snapshot!));
        laggard.HoldsSnapshotSaves = true;
        harness.Start(laggard);

        harness.RunUntil(() => laggard.UnsavedSnapshots == 1);
        Assert.Empty(laggard.SnapshotNotices);
        laggard.HoldsSnapshotSaves = false;
        harness.RunUntil(() => laggard.SnapshotNotices.Count > 0);
        Assert.Contains("the hash of its content does not fit", laggard.SnapshotNotices[0], StringComparison.Ordinal);

        for (int index = 0; index < donors.Length; index++)
        {
            donors[index].Snapshots = whole[index];
        }

        harness.RunUntil(() => laggard.Core.AppliedRing.Applied == harness.Leader?.Core.AppliedRing.Applied);
        harness.HashOfAll();
    }

    [Fact]
    public void Start_SnapshotLost_RefusesWithItsSlotAndWhatToDo()
    {
        var harness = new GroupHarness(1, options: Options);
        Append(harness, 20);
        HarnessNode node = harness.Nodes[0];
        harness.Crash(node);
        node.Snapshots = new MemorySnapshotStore();

        GroupHaltedException refused = Assert.Throws<GroupHaltedException>(() => harness.Start(node));

        Assert.Contains($"snapshot of slot {node.Recovered.Snapshot!.Slot}", refused.Message, StringComparison.Ordinal);
        Assert.Contains("Put its file back", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Save_HeldDisk_CommandsGoOnAndNothingIsCut()
    {
        var harness = new GroupHarness(3, options: Options);
        HarnessNode slow = harness.ElectLeader();
        Append(harness, 2);
        slow.HoldsSync = true;
        Append(harness, 30);

        Assert.Empty(slow.Snapshots.List(Group));
        Assert.Null(slow.Recovered.Snapshot);
        slow.HoldsSync = false;
        harness.HashOfAll();
    }

    [Fact]
    public void Take_StateThatCannotBeExported_SaysSoAndCutsNothing()
    {
        var harness = new GroupHarness(1, options: Options);
        harness.CallLeader(harness.NewCaller().Command(Ledger.Add, 1, "poisoned"));
        harness.CallLeader(Calls.Query(Ledger.ReadAndPoison, "poisoned"));
        Append(harness, 20);

        Assert.Null(harness.Nodes[0].Recovered.Snapshot);
        Assert.Contains("'poisoned' cannot be exported", harness.Nodes[0].SnapshotNotices[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Crash_AtAnyMoment_RestartsBehindASnapshotThatIsThere(bool isSaved)
    {
        for (int moment = 1; moment < 40; moment++)
        {
            var harness = new GroupHarness(1, moment, Options);
            Append(harness, moment);
            HarnessNode node = harness.Nodes[0];
            node.HoldsSync = !isSaved;
            node.Tick();
            harness.Crash(node);
            node.HoldsSync = false;
            harness.Start(node);
            Assert.Equal(moment, Calls.Values(harness.CallLeader(Calls.Query(Ledger.ReadTokens))).Length);
        }
    }

    private static MemorySnapshotStore Damaged(MemorySnapshotStore store, SnapshotInfo snapshot)
    {
        byte[][] blocks = [.. store.Read(Group, snapshot.Slot, snapshot.ContentHash, out _).Select(block => block.ToArray())];
        blocks[^1][^1] ^= 1;
        var damaged = new MemorySnapshotStore();
        damaged.Save(Group, snapshot, [.. blocks.Select(block => new ReadOnlyMemory<byte>(block))]);
        return damaged;
    }

    internal static Caller Append(GroupHarness harness, int count)
    {
        Caller caller = harness.NewCaller();
        for (int token = 1; token <= count; token++)
        {
            CallResult result = harness.CallLeader(caller.Command(Ledger.Append, token));
            Assert.Equal(CallStatus.Done, result.Status);
            harness.CallLeader(caller.Command(Ledger.Add, token, $"key-{token % 5}"));
            caller.AnsweredUpTo = caller.LastSequence;
        }

        harness.Settle();
        return caller;
    }
}
