using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Poison;

/// <summary>A skip of a command that was executed, where the log does not reach back to its first slot any more: the state is made anew from the last snapshot.</summary>
public sealed class SkipRebuildTests
{
    private const int SnapshotEvery = 8;

    private static readonly GroupOptions Options = new() { SnapshotEverySlots = SnapshotEvery, SnapshotBlockBytes = 64, SnapshotBytesPerTurn = 50, CheckpointEverySlots = 1 };

    private GroupHarness _harness = null!;
    private Caller _caller = null!;
    private long _sum;
    private Call _poison = null!;
    private Slot _slot;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Skip_LogStartsBehindASnapshot_AllMakeTheirStateAnewFromItAndAgree(int nodes)
    {
        ExecutePoison(nodes);

        Assert.Null(_harness.ElectLeader().Skip(_slot));
        _harness.RunUntil(() => _harness.Nodes.All(node => node.Core.Applied > _slot + 1 && node.Core.Applied == _harness.Nodes[0].Core.Applied));

        Assert.Equal(_sum, Calls.Value(_harness.CallLeader(Calls.Query(Ledger.Read))));
        Assert.Equal((CallStatus.Rejected, SkippedSlots.Code), Ends(_harness.CallLeader(_poison)));
        Add(3 * SnapshotEvery);
        string hash = _harness.HashOfAll();
        Array.ForEach(_harness.Nodes, _harness.Crash);
        Array.ForEach(_harness.Nodes, _harness.Start);
        Assert.Equal(_sum, Calls.Value(_harness.CallLeader(Calls.Query(Ledger.Read))));
        Assert.NotEqual("", hash);
        _harness.HashOfAll();
        Assert.All(_harness.Nodes, node => Assert.Empty(node.Differences));
    }

    /// <summary>The state holds a command that never happened: while the snapshot is being read nothing may be answered from it.</summary>
    [Fact]
    public void Skip_SnapshotIsBeingRead_ServesNobodyAndThenAsBefore()
    {
        ExecutePoison(1);
        HarnessNode node = _harness.Nodes[0];
        node.HoldsSnapshotReads = true;
        node.Skip(_slot);
        _harness.Settle();

        Assert.Contains("made anew", Refusal(Calls.Query(Ledger.Read)), StringComparison.Ordinal);
        Assert.Contains("made anew", Refusal(Calls.Query(Ledger.Read, consistency: Consistency.Stale)), StringComparison.Ordinal);
        Assert.Contains("made anew", Refusal(_harness.NewCaller().Command(Ledger.Add, 1)), StringComparison.Ordinal);

        node.ReleaseSnapshotReads();
        Assert.Equal(_sum, Calls.Value(_harness.CallLeader(Calls.Query(Ledger.Read))));
        Add(1);
    }

    /// <summary>A read that was taken in before the skip, and whose confirmation comes behind it.</summary>
    [Fact]
    public void Skip_ReadIsBeingConfirmedMeanwhile_NeverAnsweredFromTheStateThatIsThrownAway()
    {
        ExecutePoison(3);
        HarnessNode leader = _harness.ElectLeader();
        leader.HoldsSnapshotReads = true;
        var read = new Attempt(Calls.Query(Ledger.Read));

        leader.Skip(_slot);
        leader.Submit(read);
        Assert.False(read.IsAnswered);
        _harness.Settle();
        leader.ReleaseSnapshotReads();
        _harness.RunUntil(() => read.IsAnswered);

        Assert.True(read.Result.Status != CallStatus.Done || Calls.Value(read.Result) == _sum, $"{read.Result}, expected {_sum}");
    }

    [Fact]
    public void Skip_KilledWhileTheSnapshotIsBeingRead_TheNextStartKnowsOfTheSkip()
    {
        ExecutePoison(1);
        HarnessNode node = _harness.Nodes[0];
        node.HoldsSnapshotReads = true;
        node.Skip(_slot);
        _harness.Settle();

        _harness.Crash(node);
        node.HoldsSnapshotReads = false;
        _harness.Start(node);

        Assert.Equal(_sum, Calls.Value(_harness.CallLeader(Calls.Query(Ledger.Read))));
    }

    [Fact]
    public void Skip_SlotLiesWithinTheSnapshot_HaltsAndSaysWhatToDo()
    {
        ExecutePoison(1);
        Add(2 * SnapshotEvery);
        _harness.Nodes[0].Skip(_slot);

        Assert.Contains("Re-seed", Assert.Throws<GroupHaltedException>(_harness.Settle).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Skip_SnapshotIsNotInTheStoreAnyMore_HaltsAndSaysWhatToDo()
    {
        ExecutePoison(1);
        _harness.Nodes[0].Snapshots = new MemorySnapshotStore();
        _harness.Nodes[0].Skip(_slot);

        Assert.Contains("Re-seed", Assert.Throws<GroupHaltedException>(_harness.Settle).Message, StringComparison.Ordinal);
    }

    /// <summary>A group with a snapshot in front of a command that everybody has executed, and another command behind it.</summary>
    private void ExecutePoison(int nodes)
    {
        _harness = new GroupHarness(nodes, options: Options);
        _caller = _harness.NewCaller();
        do
        {
            Add(1);
        }
        while (_harness.ElectLeader().Core.Applied.Value is var applied && (applied < 2 * SnapshotEvery || applied % SnapshotEvery != 1));

        _poison = _caller.Command(Ledger.Add, 1_000);
        _slot = new Slot(_harness.CallLeader(_poison).Slot);
        Assert.Equal(_sum + 1_001, Calls.Value(_harness.CallLeader(_caller.Command(Ledger.Add, 1))));
        _sum++;
        _harness.RunUntil(() => _harness.Nodes.All(node => node.Core.Applied == _slot + 1 && node.Core.Snapshot?.Slot >= _slot + -SnapshotEvery));
        Assert.All(_harness.Nodes, node => Assert.Null(node.Core.BatchAt(Slot.First)));
        Assert.All(_harness.Nodes, node => Assert.True(node.Core.Snapshot!.Slot < _slot, $"{node.Core.Snapshot} and slot {_slot}"));
    }

    private void Add(int times)
    {
        for (int time = 0; time < times; time++)
        {
            _sum++;
            CallResult result = _harness.CallLeader(_caller.Command(Ledger.Add, 1));
            Assert.True(_slot != Slot.None || Calls.Value(result) == _sum, $"{result}, expected {_sum}");
        }
    }

    private string Refusal(Call call)
    {
        CallResult refused = _harness.CallAt(_harness.Nodes[0], call);
        Assert.Equal((CallStatus.NoQuorum, Outcome.NotApplied), (refused.Status, refused.Outcome));
        return refused.Message;
    }

    private static (CallStatus Status, string Code) Ends(CallResult result) => (result.Status, result.Code);
}
