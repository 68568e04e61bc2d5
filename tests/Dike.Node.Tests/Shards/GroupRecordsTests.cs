using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

/// <summary>What the journal of a buffered group says of itself, which is all that the next start has to go by.</summary>
public sealed class GroupRecordsTests
{
    private readonly List<LogRecord> _journal = [];

    [Fact]
    public void TryCount_OnlyOnceTheJournalSaysThatItDoesNotWait()
    {
        GroupRecords records = Buffered(RecoveredState.Empty);
        List<LogWrite> first = [new DecidedWrite(1, ConfigurationId.First, new Slot(1))];

        Assert.False(records.TryCount(first, out _));
        records.NoteSynced(records.Take(first, _journal));

        Assert.True(SaysDoubt());
        Assert.True(records.TryCount([new DecidedWrite(2, ConfigurationId.First, new Slot(2))], out _));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void End_AsPlanned_KeepsTheDoubtOfAnEarlierCrash(bool wasInDoubt)
    {
        GroupRecords records = Buffered(RecoveredState.Empty with { IsInDoubt = wasInDoubt });
        _journal.Add(records.Checkpoint(logBytes: 0));

        records.End(_journal);

        Assert.Equal(wasInDoubt, SaysDoubt());
    }

    private static GroupRecords Buffered(RecoveredState recovered)
    {
        var description = new GroupDescription(new GroupId(1), "r", 0, [new GroupMember(new ReplicaId(1), 1, "a", 11)], new ReplicaId(1));
        var log = new LogCore(description, new MachineType<Ledger>(), new Holder(11, 1), recovered, new GroupOptions());
        return new GroupRecords(log.Own, Durability.Buffered, recovered);
    }

    private bool SaysDoubt() => Assert.IsType<CheckpointWrite>(_journal[^1].Write).State.IsInDoubt;
}
