using System.Buffers;
using Dike.Paxos;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests;

/// <summary>What the compliance suite does not write: repairs, cuts without entries, and records that are gone.</summary>
public sealed class EntryIndexTests
{
    private static readonly GroupId Group = new(1);
    private readonly List<LogRecord?> _records = [];
    private readonly EntryIndex<int> _index = new();

    [Fact]
    public void Read_ABatchInTheMiddleWasRepaired_ComesFromTheRepairAndTheOthersFromWhereTheyWere()
    {
        EntryBatch[] log = [Batch(1), Batch(2), Batch(3)];
        Note(Accept(log[0], log[1] with { Payload = new byte[1] }, log[2]));
        Note(new RepairWrite(2, ConfigurationId.First, log[1]));

        Assert.Equal(log, Read(1, 3));
    }

    [Fact]
    public void Read_TheLogWasCutWithinARecord_EndsThere()
    {
        Note(Accept(Batch(1), Batch(2), Batch(3)));
        Note(new SyncWrite(2, ConfigurationId.First, LogWrites.Ballot, new Slot(1), []));

        Assert.Equal([Batch(1)], Read(1, 3));
    }

    [Fact]
    public void Read_ARecordIsGoneOrAnotherGroups_GivesNothingBehindIt()
    {
        Note(Accept(Batch(1)));
        Note(Accept(Batch(2)));
        Note(Accept(Batch(3)));
        _records[1] = null;
        Assert.Equal([Batch(1)], Read(1, 3));

        _records[1] = new LogRecord(new GroupId(2), Accept(Batch(2)));
        Assert.Equal([Batch(1)], Read(1, 3));
    }

    [Fact]
    public void Note_ASnapshot_ForgetsWhatItStandsFor()
    {
        Note(Accept(Batch(1)));
        Note(Accept(Batch(2), Batch(3)));
        Note(LogWrites.Snapshot(1, 3, slot: 2).Write);

        Assert.Empty(Read(1, 3));
        Assert.Equal([Batch(3)], Read(3, 3));
    }

    private static EntryBatch Batch(long slot) => new(new Slot(slot), 1, EntryKind.Commands, new byte[] { (byte)slot });

    private static AcceptWrite Accept(params EntryBatch[] batches) => new(1, ConfigurationId.First, LogWrites.Ballot, [.. batches]);

    private void Note(LogWrite write)
    {
        _records.Add(new LogRecord(Group, write));
        _index.Note(_records[^1]!.Value, _records.Count - 1);
    }

    private IReadOnlyList<EntryBatch> Read(long first, long last) => _index.Read(Group, new Slot(first), new Slot(last), (place, from, through) =>
    {
        var bytes = new ArrayBufferWriter<byte>();
        if (_records[place] is { } record)
        {
            LogRecordCodec.Write(record, bytes);
        }

        return LogRecordCodec.ReadEntries(bytes.WrittenSpan, Group, from, through);
    });
}
