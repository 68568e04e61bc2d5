using System.Collections.Immutable;
using Dike.Node.Persistence;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Runtime;

/// <summary>What a node does about entries that its disk has lost depends on who else has them.</summary>
public sealed class JournalReplayTests
{
    private static readonly Ballot Ballot = new(1, 1, new ReplicaId(1));
    private static readonly EntryBatch Batch = new(new Slot(1), 1, EntryKind.Commands, new byte[] { 1, 2, 3 });
    private static readonly LogDamagedException Damage = new("lost", "file", 4096) { IsLoss = true };

    [Theory]
    [InlineData(3, true)]
    [InlineData(1, false)]
    public void Run_EntryLost_IsRefusedIfNobodyElseCanHaveIt(int members, bool goesOn)
    {
        List<GroupId> faulty = [];

        Exception? refusal = Record.Exception(() => JournalReplay.Run(new DamagedStore(StateOf(members), isRepaired: false), (group, damage) => faulty.Add(damage == Damage ? group : default)));

        Assert.Equal(goesOn ? null : Damage, refusal);
        Assert.Equal(goesOn ? [new GroupId(7)] : [], faulty);
    }

    [Fact]
    public void Run_EntryLostAndRepairedSince_IsNoDamage()
    {
        (Dictionary<GroupId, RecoveredState> groups, long records) = JournalReplay.Run(new DamagedStore(StateOf(1), isRepaired: true), (_, _) => Assert.Fail("nothing is missing"));

        Assert.Equal(Batch, Assert.Single(groups[new GroupId(7)].Log));
        Assert.Equal(3, records);
    }

    private static RecoveredState StateOf(int members) => new(ConfigurationId.First, Ballot, Ballot, Slot.None, [])
    {
        Self = new ReplicaId(1),
        Members = [.. Enumerable.Range(1, members).Select(id => new Member(new ReplicaId((uint)id), 1, $"n{id}", 1))],
    };

    private sealed class DamagedStore(RecoveredState state, bool isRepaired) : ILogStore
    {
        public LogPosition SyncedUpTo => default;

        public void Recover(Action<LogRecord> visit)
        {
            ImmutableArray<EntryBatch> lost = [Batch with { Payload = default, Lost = LostPayload.Of(Batch.Payload.Span) }];
            visit(new LogRecord(new GroupId(7), new CheckpointWrite(0, state, Slot.None)));
            visit(new LogRecord(new GroupId(7), new AcceptWrite(1, ConfigurationId.First, Ballot, lost)) { Damage = Damage });
            if (isRepaired)
            {
                visit(new LogRecord(new GroupId(7), new RepairWrite(2, ConfigurationId.First, Batch)));
            }
        }

        public void Start(Action<LogPosition> onSynced, Action<Exception> onFailed) => throw new NotSupportedException();

        public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last) => throw new NotSupportedException("Its logs are short, and stay in memory.");

        public LogPosition Append(ReadOnlySpan<LogRecord> records) => throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
