using Dike.Paxos.Tests.Cluster;

namespace Dike.Paxos.Tests;

/// <summary>One record that stands for all before it: whatever part of those is gone, the replay gives the same.</summary>
public sealed class CheckpointTests
{
    private static readonly ConfigurationId One = ConfigurationId.First;
    private static readonly Ballot First = new(1, 1, new ReplicaId(1));

    /// <summary>
    /// Whatever a group went through: from a checkpoint on, with the entries inside or left in older records, and with all that is not needed of those gone, a replica knows what it would
    /// know from all of its records.
    /// </summary>
    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, false)]
    [InlineData(4, false)]
    [InlineData(5, false)]
    [InlineData(6, false)]
    [InlineData(7, true)]
    [InlineData(8, true)]
    public void Replay_FromAnyCheckpoint_IsTheReplayOfAll(int seed, bool isDamaged)
    {
        var schedule = new MemberSchedule(seed, isDamaged);
        schedule.Run(150);
        int compared = 0;
        foreach (IReadOnlyList<LogWrite> records in schedule.DurableRecords)
        {
            string expected = Text(LogReplay.Replay(RecoveredState.Empty, records));
            for (int at = 0; at <= records.Count; at += 1 + (records.Count / 40))
            {
                RecoveredState known = LogReplay.Replay(RecoveredState.Empty, records.Take(at));
                long number = at == 0 ? 0 : records[at - 1].Number;
                var whole = new CheckpointWrite(number, known, known.Last);
                var referring = new CheckpointWrite(number, known with { Log = [] }, known.Last);
                Assert.Equal(expected, Text(LogReplay.Replay(RecoveredState.Empty, [whole, .. records.Skip(at)])));
                Assert.Equal(expected, Text(LogReplay.Replay(RecoveredState.Empty, [.. records.Take(at).Where(write => IsNeeded(write, referring)), referring, .. records.Skip(at)])));
                Assert.Equal(expected, Text(LogReplay.Replay(RecoveredState.Empty, [.. records.Take(at), referring, whole, .. records.Skip(at)])));
                compared++;
            }
        }

        Assert.True(compared > 40, $"{compared} compared");
    }

    [Fact]
    public void ToState_EntriesOfTheCheckpointAreGone_IsRefused()
    {
        var state = new RecoveredState(One, First, First, Slot.First, []);

        var error = Assert.Throws<LogReplayException>(() => LogReplay.Replay(
            RecoveredState.Empty, [new AcceptWrite(7, One, First, [Batch(2)]), new CheckpointWrite(8, state, new Slot(2))]));

        Assert.Contains("those through 0 are left", error.Message, StringComparison.Ordinal);
    }

    /// <summary>A group whose entries stay in memory writes down at its planned end alone how many are decided. What follows must fit to that, also when the older records are gone.</summary>
    [Fact]
    public void ToState_TheLastCheckpointKnowsMoreToBeDecided_CountsWithTheOlderRecordsAndWithout()
    {
        var known = new RecoveredState(One, First, First, Slot.None, [Batch(1), Batch(2)]);
        var first = new CheckpointWrite(1, known, new Slot(2));
        var last = new CheckpointWrite(2, known with { Decided = new Slot(2) }, new Slot(2));

        Assert.Equal(new Slot(2), LogReplay.Replay(RecoveredState.Empty, [last]).Decided);
        Assert.Equal(new Slot(2), LogReplay.Replay(RecoveredState.Empty, [first, last]).Decided);
    }

    /// <summary>The journal may ask for a checkpoint before the group is open, and so before anybody knows its founders.</summary>
    [Fact]
    public void ToState_OnlyTheLastCheckpointNamesTheFounders_KnowsThemWithTheOlderRecordsAndWithout()
    {
        var unnamed = new RecoveredState(One, First, First, Slot.None, [Batch(1)]);
        RecoveredState named = unnamed with { Self = new ReplicaId(1), Members = [new Member(new ReplicaId(1), 0, "a", 7)] };
        var last = new CheckpointWrite(0, named, Slot.First);

        Assert.Equal(Text(named), Text(LogReplay.Replay(RecoveredState.Empty, [last])));
        Assert.Equal(Text(named), Text(LogReplay.Replay(RecoveredState.Empty, [new CheckpointWrite(0, unnamed, Slot.First), last])));
    }

    /// <summary>Behind a checkpoint everything is known: nothing may excuse a record that does not fit there, not even another checkpoint.</summary>
    [Fact]
    public void ToState_ContradictionBehindACheckpoint_IsRefusedWhateverFollows()
    {
        var state = new RecoveredState(One, First, First, Slot.None, [Batch(1)]);
        var checkpoint = new CheckpointWrite(3, state, Slot.First);

        Assert.Throws<LogReplayException>(() => LogReplay.Replay(RecoveredState.Empty, [checkpoint, new AcceptWrite(5, One, First, [Batch(2)]), checkpoint]));
        Assert.Throws<LogReplayException>(() => LogReplay.Replay(
            RecoveredState.Empty, [checkpoint, new AcceptWrite(4, One, First, [Batch(2)]), checkpoint with { Number = 4 }]));
    }

    private static bool IsNeeded(LogWrite write, CheckpointWrite checkpoint) =>
        write switch
        {
            AcceptWrite accept => accept.Batches[^1].Last > checkpoint.State.Last,
            LearnWrite learn => learn.Batches[^1].Last > checkpoint.State.Last,
            RepairWrite repair => repair.Batch.Last > checkpoint.State.Last,
            SyncWrite { Batches.IsEmpty: false } sync => sync.Batches[^1].Last > checkpoint.State.Last,
            _ => false,
        };

    private static string Text(RecoveredState state) =>
        $"{state.Configuration} {state.Promised} {state.Accepted} {state.Decided} {state.Snapshot} {state.Self} {state.IsVoter} {state.HasLeft} "
        + $"{string.Join(',', state.Members)} {string.Join(',', state.Log)}";

    private static EntryBatch Batch(long slot) => new(new Slot(slot), 1, EntryKind.Commands, new byte[] { (byte)slot });
}
