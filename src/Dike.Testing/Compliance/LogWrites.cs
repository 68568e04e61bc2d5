using System.Collections.Immutable;
using System.IO.Hashing;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Compliance;

/// <summary>Records that a store must give back, whatever they say to a replica, and their comparison by content.</summary>
internal static class LogWrites
{
    public static readonly Ballot Ballot = new(7, 3, new ReplicaId(2));
    public static readonly ImmutableArray<Member> Members = [new(new ReplicaId(1), 2, "node-a", 77), new(new ReplicaId(4), 1, "node-b", 78)];

    public static LogRecord Promise(int group, long number) =>
        new(new GroupId(group), new PromiseWrite(number, ConfigurationId.First, Ballot with { Number = number }));

    public static LogRecord Decided(int group, long number, long slot) =>
        new(new GroupId(group), new DecidedWrite(number, ConfigurationId.First, new Slot(slot)));

    public static LogRecord Accept(int group, long number, params byte[][] payloads) =>
        new(new GroupId(group), new AcceptWrite(number, new ConfigurationId(4), Ballot, Batches(number, payloads)));

    public static LogRecord Sync(int group, long number, long keep, params byte[][] payloads) =>
        new(new GroupId(group), new SyncWrite(number, new ConfigurationId(4), Ballot, new Slot(keep), Batches(keep + 1, payloads)));

    public static LogRecord Learn(int group, long number, params byte[][] payloads) =>
        new(new GroupId(group), new LearnWrite(number, new ConfigurationId(4), Batches(number, payloads)));

    public static LogRecord Configuration(int group, long number) =>
        new(new GroupId(group), new ConfigurationWrite(number, new ConfigurationId(5), new ReplicaId(4), Members, IsVoter: true));

    public static LogRecord Snapshot(int group, long number, long slot) =>
        new(new GroupId(group), new SnapshotWrite(number, new ConfigurationId(5), new SnapshotInfo(new Slot(slot), new ConfigurationId(5), Members, 1000, UInt128.MaxValue - (ulong)slot)));

    public static LogRecord Checkpoint(int group, long number, params byte[][] payloads)
    {
        ImmutableArray<EntryBatch> log = Batches(1, payloads);
        return new(new GroupId(group), new CheckpointWrite(number, new RecoveredState(new ConfigurationId(4), Ballot, Ballot, Slot.None, [.. log]), log[^1].Last));
    }

    /// <summary>The tombstone of a deleted replica, or the first record of a learner.</summary>
    public static CheckpointWrite Reset(uint configuration, bool isDeleted)
    {
        RecoveredState tombstone = RecoveredState.Tombstone(new ConfigurationId(configuration));
        return new(0, isDeleted ? tombstone : tombstone with { HasLeft = false, Self = new ReplicaId(5), Members = Members }, Slot.None);
    }

    /// <summary>A payload that differs from every other in content, whatever its length.</summary>
    public static byte[] Payload(int bytes, int seed)
    {
        byte[] payload = new byte[bytes];
        for (int i = 0; i < bytes; i++)
        {
            payload[i] = (byte)((i * 31) + (i >> 8) + (seed * 7) + 1);
        }

        return payload;
    }

    public static string Describe(LogRecord record) => record.Write switch
    {
        AcceptWrite write => $"{record.Group}#{write.Number} c{write.Configuration} accept {write.Accepted} {Describe(write.Batches)}",
        SyncWrite write => $"{record.Group}#{write.Number} c{write.Configuration} sync {write.Accepted} keep {write.Keep} {Describe(write.Batches)}",
        LearnWrite write => $"{record.Group}#{write.Number} c{write.Configuration} learn {Describe(write.Batches)}",
        RepairWrite write => $"{record.Group}#{write.Number} c{write.Configuration} repair {Describe([write.Batch])}",
        ConfigurationWrite write => $"{record.Group}#{write.Number} c{write.Configuration} self {write.Self} votes {write.IsVoter} {Describe(write.Members)}",
        SnapshotWrite write => $"{record.Group}#{write.Number} c{write.Configuration} {write.Snapshot} {Describe(write.Snapshot.Members)}",
        CheckpointWrite write => $"{record.Group}#{write.Number} {write.State with { Log = [], Members = [], Snapshot = null }} through {write.Last} {Describe([.. write.State.Log])} "
            + $"{Describe(write.State.Members)} {write.State.Snapshot} {Describe(write.State.Snapshot?.Members ?? [])}",
        _ => $"{record.Group} {record.Write}",
    };

    public static string Describe(EntryBatch batch) => $"{batch}={Convert.ToHexString(XxHash128.Hash(batch.Payload.Span))}";

    /// <exception cref="Finding">They differ.</exception>
    public static void AssertEqual(IEnumerable<LogRecord> expected, IEnumerable<LogRecord> actual) =>
        Finding.UnlessEqual(expected.Select(Describe), actual.Select(Describe), "records");

    /// <summary>Records of all kinds and many groups, each different from all others.</summary>
    public static List<LogRecord> Script(int count) =>
    [
        .. Enumerable.Range(1, count).Select(i => (i % 4) switch
        {
            0 => Promise(i % 7, i),
            1 => Accept(i % 7, i, Payload(i * 13 % 900, i)),
            2 => Sync(i % 7, i, i / 2, Payload(i * 29 % 5000, i), Payload(3, i)),
            _ => Decided(i % 7, i, i),
        }),
    ];

    /// <summary>Reads all that a store has left, in its order.</summary>
    public static List<LogRecord> Recover(ILogStore store)
    {
        List<LogRecord> records = [];
        store.Recover(records.Add);
        return records;
    }

    private static string Describe(ImmutableArray<Member> members) => string.Join(' ', members);

    private static string Describe(ImmutableArray<EntryBatch> batches) => string.Join(' ', batches.Select(Describe));

    private static ImmutableArray<EntryBatch> Batches(long first, byte[][] payloads) =>
        [.. payloads.Select((payload, i) => new EntryBatch(new Slot(first + (2 * i)), 2, EntryKind.Commands, payload))];
}
