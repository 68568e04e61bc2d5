using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Testing.Checkers;

namespace Dike.Testing.Tests.Simulation;

/// <summary>What a node finds at its start is held against its records. Recovery is given those up to each of them here, and its outcome then changed in one place.</summary>
public sealed class DiskViewTests
{
    private static readonly ConfigurationId One = ConfigurationId.First;
    private static readonly ConfigurationId Two = new(2);
    private static readonly Ballot First = new(1, 0, new ReplicaId(1));
    private static readonly Ballot Second = new(2, 0, new ReplicaId(2));
    private static readonly ImmutableArray<Member> Members = [new(new ReplicaId(1), 1), new(new ReplicaId(2), 2)];

    /// <summary>Of replica 1: two leaders, a snapshot, a change of members.</summary>
    private static readonly LogWrite[] Records =
    [
        new PromiseWrite(1, One, First),
        new SyncWrite(2, One, First, Slot.None, [Batch(1)]),
        new AcceptWrite(3, One, First, [Batch(2, 2), Batch(4)]),
        new DecidedWrite(4, One, new Slot(3)),
        new PromiseWrite(5, One, Second),
        new SyncWrite(6, One, Second, new Slot(3), [Batch(4, 3)]),
        new SnapshotWrite(7, One, new SnapshotInfo(new Slot(3), One, Members, 1, 1)),
        new AcceptWrite(8, One, Second, [new EntryBatch(new Slot(7), 1, EntryKind.StopSign, new StopSign(Two, Members).ToPayload())]),
        new DecidedWrite(9, One, new Slot(7)),
        new ConfigurationWrite(10, Two, new ReplicaId(1), Members, IsVoter: true),
        new PromiseWrite(11, Two, First),
        new SyncWrite(12, Two, First, new Slot(7), [Batch(8)]),
        new LearnWrite(13, Two, [Batch(8, 2)]),
    ];

    private static readonly Dictionary<string, Func<RecoveredState, RecoveredState>> Changes = new()
    {
        ["another promise"] = state => state with { Promised = new Ballot(9, 0, new ReplicaId(2)) },
        ["another ballot of its log"] = state => state with { Accepted = new Ballot(9, 0, new ReplicaId(2)) },
        ["another configuration"] = state => state with { Configuration = new ConfigurationId(9) },
        ["an entry more"] = state => state with { Log = state.Log.Add(Batch(state.Last.Value + 1)) },
        ["an entry less"] = state => state with { Log = state.Log.RemoveAt(state.Log.Count - 1) },
    };

    /// <summary>With the first record there is no entry yet that could be missing.</summary>
    private static readonly Dictionary<string, (int Records, string Change)> Bad =
        (from count in Enumerable.Range(1, Records.Length) from change in Changes.Keys where count > 1 || change != "an entry less" select (count, change))
        .ToDictionary(bad => $"{bad.change} after record {bad.count}");

    public static TheoryData<string> BadNames => [.. Bad.Keys];

    [Theory]
    [MemberData(nameof(BadNames))]
    public void Difference_SomethingElseIsRecovered_SaysWhat(string name)
    {
        (int count, string change) = Bad[name];
        var disk = new DiskView();
        Array.ForEach(Records[..count], disk.Apply);
        RecoveredState recovered = LogReplay.Replay(RecoveredState.Empty, Records[..count]);
        RecoveredState changed = Changes[change](recovered);

        Assert.Null(disk.Difference(recovered));
        Assert.Equal(
            $"the disk held promised {recovered.Promised}, accepted {recovered.Accepted} through {recovered.Last} in {recovered.Configuration}, "
                + $"recovery says promised {changed.Promised}, accepted {changed.Accepted} through {changed.Last} in {changed.Configuration}",
            disk.Difference(changed));
    }

    private static EntryBatch Batch(long first, int count = 1) => new(new Slot(first), count, EntryKind.Commands, new byte[] { 1 });
}
