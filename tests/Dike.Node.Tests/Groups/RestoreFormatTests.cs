using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

/// <summary>The stored bytes of a restore, as docs/internals/backup.md gives them.</summary>
public sealed class RestoreFormatTests
{
    private static readonly BatchHeader Header = new(1, 1, 1, 1, 1);

    [Fact]
    public void LogEntry_HasTheGoldenBytes_AndAnUnknownStepIsRefused()
    {
        var step = new RestoreStep(BackupAction.Load, 0x0102030405060708, 256, new byte[] { 4, 5 });

        byte[] payload = BatchCodec.Encode(Header, [LogEntry.Restore(step.Encode())]);

        Assert.Equal(Bytes("08 13000000 0a 0807060504030201 0001000000000000 0405"), payload[BatchCodec.HeaderBytes..]);
        Assert.Equal(step, RestoreStep.Decode(BatchCodec.Decode(payload).Entries[0].Arguments) with { Payload = step.Payload });
        payload[BatchCodec.HeaderBytes + 5] = 13;
        Assert.Throws<InvalidFrameException>(() => BatchCodec.Decode(payload));
    }

    [Fact]
    public void SnapshotSection_HasTheGoldenBytes()
    {
        const string Table = "0807060504030201 01 0001000000000000 00000000 02000000 0405";
        var tables = new RecordTable(new MachineType<Dike.Node.Directory.DirectoryMachine>())
        {
            Restore = Payloads.Decode(Bytes(Table), RestoreTable.Read),
        };
        tables.States.IndexOffset = 9;
        var cutter = new BlockCutter(1024);

        Assert.Single(new RestoreRecord().Save(tables, new StateHash(), new ContentWriter(cutter)));

        Assert.Equal((0x0102030405060708UL, true), (tables.Restore.Id, tables.Restore.IsClosed));
        Assert.Equal(System.IO.Hashing.XxHash128.HashToUInt128(Bytes($"0a00 01000000 23000000 0900000000000000 {Table}")), cutter.End());
    }

    private static byte[] Bytes(string hex) => Convert.FromHexString(string.Concat(hex.Split(' ')));
}
