using Dike.Node.Replicated;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

public sealed class BatchCodecTests
{
    private static readonly BatchHeader Header = new(3, 0x08DE48_0000000000, 0x1122334455667788, TimeSpan.FromHours(1).Ticks, 65_536);

    private static readonly BatchHeader Keyed = Header with
    {
        Secret = new IdSecret(new UInt128(0xA1A2A3A4A5A6A7A8, 0xB1B2B3B4B5B6B7B8)),
        GuardsErasures = true,
    };

    private static readonly LogEntry Command = new(
        LogEntryKind.Command, 0, new CommandId(0x08DE47_0000000000, 0xAABBCCDDEEFF0011, 9), 7, new Holder(0x0102030405060708, 2), 0xDEADBEEF, "schlüssel", new byte[] { 1, 2, 3 });

    private static readonly LogEntry Timer = LogEntry.FireTimer(new TimerId(0x08DE47_1111111111, new Slot(0x4567), 3), new Holder(0x0102030405060708, 5));

    [Fact]
    public void Encode_EveryKindOfEntry_GivesTheGoldenBytes() =>
        GoldenFile.Matches("Groups/LogBatch.hex", BatchCodec.Encode(Header, [Command, LogEntry.StateCheck(0x1234), LogEntry.RaiseVersion(2, 3), LogEntry.Skip(0x56789A), Timer, LogEntry.TakeSnapshot(0x987654)]));

    [Fact]
    public void BatchWithASecret_HasTheGoldenBytes_AndNeverShowsTheSecret()
    {
        byte[] payload = BatchCodec.Encode(Keyed, [Command, LogEntry.Skip(9)]);
        GoldenFile.Matches("Groups/LogBatchWithSecret.hex", payload);

        LogBatch batch = BatchCodec.Decode(payload);
        Assert.Equal(Keyed, batch.Header);
        Assert.Equal(Command.Key, BatchCodec.CommandAt(payload, batch.Entries[0].Offset).Key);
        Assert.Equal(LogEntry.Skip(9), batch.Entries[1]);
        Assert.DoesNotContain($"{Keyed.Secret!.Value}", $"{batch.Header}", StringComparison.Ordinal);
        Assert.All(Enumerable.Range(0, payload.Length), length => Refused(payload[..length]));
    }

    [Fact]
    public void SetPiece_HasTheGoldenBytes_AndIsNoWork()
    {
        var piece = new SetPiece(new Slot(0x11), new Slot(0x22), 3, IsLast: true, new byte[] { 7, 8, 9 });
        var batch = new EntryBatch(new Slot(0x33), 1, EntryKind.Commands, BatchCodec.Encode(Keyed, [piece.ToEntry()]));
        GoldenFile.Matches("Groups/LogBatchWithSetPiece.hex", batch.Payload.ToArray());

        SetPiece read = SetPiece.In(batch)!;
        Assert.Equal(piece, read with { Bytes = piece.Bytes });
        Assert.Equal([7, 8, 9], read.Bytes.ToArray());
        Assert.False(SetPiece.IsWork(batch));
        Assert.Contains("kind 13", Refused(BatchCodec.Encode(Keyed, [piece.ToEntry(), Command])), StringComparison.Ordinal);
    }

    [Fact]
    public void SkippedSlot_InABatchWithASecret_IsSeen()
    {
        var batch = new EntryBatch(new Slot(9), 1, EntryKind.Commands, BatchCodec.Encode(Keyed, [LogEntry.Skip(7)]));

        Assert.Equal(new Slot(7), BatchCodec.SkippedSlot(batch));
    }

    [Fact]
    public void Decode_WhatEncodeWrote_GivesItBack()
    {
        LogBatch batch = BatchCodec.Decode(BatchCodec.Encode(Header, [Command, LogEntry.StateCheck(5), Command with { Key = "k", Arguments = default }, LogEntry.RaiseVersion(0, 7), LogEntry.Skip(9), Timer, LogEntry.TakeSnapshot(7)]));

        Assert.Equal(Header, batch.Header);
        Assert.Equal(7, batch.Entries.Count);
        Assert.Equal(LogEntry.RaiseVersion(0, 7), batch.Entries[3]);
        Assert.Equal(LogEntry.Skip(9), batch.Entries[4]);
        Assert.Equal(Timer, batch.Entries[5]);
        Assert.Equal(LogEntry.TakeSnapshot(7), batch.Entries[6]);
        Assert.Equal(Command with { Arguments = default, Number = BatchCodec.HeaderBytes + 1 }, batch.Entries[0] with { Arguments = default });
        Assert.Equal(Command.Arguments.ToArray(), batch.Entries[0].Arguments.ToArray());
        Assert.Equal(LogEntry.StateCheck(5), batch.Entries[1]);
        Assert.Equal(0, batch.Entries[2].Arguments.Length);
    }

    [Fact]
    public void Decode_Arguments_AreASliceOfThePayload()
    {
        byte[] payload = BatchCodec.Encode(Header, [Command]);
        LogBatch batch = BatchCodec.Decode(payload);

        payload[^1] = 99;
        Assert.Equal(99, batch.Entries[0].Arguments.Span[^1]);
    }

    [Fact]
    public void SizeOf_EveryKind_IsWhatIsWritten()
    {
        foreach (LogEntry entry in new[] { Command, LogEntry.StateCheck(1), LogEntry.RaiseVersion(1, 2), LogEntry.Skip(1), Timer, LogEntry.TakeSnapshot(1), Command with { Key = new string('€', 170) } })
        {
            Assert.Equal(BatchCodec.HeaderBytes + BatchCodec.SizeOf(entry), BatchCodec.Encode(Header, [entry]).Length);
        }
    }

    [Fact]
    public void Settings_HaveTheirStoredBytes_AndASkipIsFoundAfterThem()
    {
        var header = new BatchHeader(1, 2, 3, 4, 5) { Secret = new IdSecret(UInt128.Zero), Settings = "Tea\02\0" };
        byte[] stored = Convert.FromHexString(
            "0400" + "01000000" + "0200000000000000" + "0300000000000000" + "0400000000000000" + "05000000" + new string('0', 32) + "00"
            + "06000000" + "546561003200" + "01000000" + $"{(byte)LogEntryKind.SkipSlot:x2}" + "0700000000000000");

        Assert.Equal(stored, BatchCodec.Encode(header, [LogEntry.Skip(7)]));
        Assert.Equal(header.Settings, BatchCodec.Decode(stored).Header.Settings);
        Assert.Equal(new Paxos.Slot(7), BatchCodec.SkippedSlot(new Paxos.EntryBatch(new Paxos.Slot(9), 1, Paxos.EntryKind.Commands, stored)));
    }

    [Theory]
    [InlineData(null, "00000000")]
    [InlineData("Tea\02\0", "06000000546561003200")]
    public void Indexes_HaveTheirStoredBytes_AndASkipIsFoundAfterThem(string? settings, string storedSettings)
    {
        var header = new BatchHeader(1, 2, 3, 4, 5) { Secret = new IdSecret(UInt128.Zero), Settings = settings, Indexes = "By a[] b" };
        byte[] stored = Convert.FromHexString(
            "0500" + "01000000" + "0200000000000000" + "0300000000000000" + "0400000000000000" + "05000000" + new string('0', 32) + "00"
            + storedSettings + "08000000" + "427920615b5d2062" + "01000000" + $"{(byte)LogEntryKind.SkipSlot:x2}" + "0700000000000000");

        Assert.Equal(stored, BatchCodec.Encode(header, [LogEntry.Skip(7)]));
        BatchHeader read = BatchCodec.Decode(stored).Header;
        Assert.Equal((settings, "By a[] b"), (read.Settings, read.Indexes));
        Assert.Equal(new Paxos.Slot(7), BatchCodec.SkippedSlot(new Paxos.EntryBatch(new Paxos.Slot(9), 1, Paxos.EntryKind.Commands, stored)));
    }

    [Fact]
    public void Decode_UnknownFormatVersion_IsRefused()
    {
        byte[] payload = BatchCodec.Encode(Header, [Command]);
        payload[0] = 7;

        Assert.Contains("format version 7", Refused(payload), StringComparison.Ordinal);
    }

    [Fact]
    public void Decode_UnknownKindOfEntry_IsRefused()
    {
        byte[] payload = BatchCodec.Encode(Header, [LogEntry.StateCheck(1)]);
        payload[BatchCodec.HeaderBytes] = 77;

        Assert.Contains("kind 77", Refused(payload), StringComparison.Ordinal);
    }

    [Fact]
    public void Decode_AnyTruncation_IsRefused()
    {
        byte[] payload = BatchCodec.Encode(Header, [Command, LogEntry.StateCheck(1), LogEntry.RaiseVersion(1, 2), LogEntry.Skip(1), Timer, LogEntry.TakeSnapshot(1)]);
        for (int length = 0; length < payload.Length; length++)
        {
            Refused(payload[..length]);
        }

        Refused([.. payload, 0]);
    }

    [Fact]
    public void Decode_AnyFlippedBit_IsReadOrRefusedButNothingElse()
    {
        byte[] payload = BatchCodec.Encode(Header, [Command, LogEntry.StateCheck(1), LogEntry.RaiseVersion(1, 2), LogEntry.Skip(1), Timer, LogEntry.TakeSnapshot(1)]);
        for (int bit = 0; bit < payload.Length * 8; bit++)
        {
            byte[] damaged = [.. payload];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            Exception? thrown = Record.Exception(() => BatchCodec.Decode(damaged));
            Assert.True(thrown is null or InvalidFrameException, $"bit {bit}: {thrown}");
        }
    }

    [Fact]
    public void Decode_CommandThatSaysItWasAnswered_IsRefused() =>
        Assert.Contains("says that it was answered", Refused(BatchCodec.Encode(Header, [Command with { AnsweredUpTo = 9 }])), StringComparison.Ordinal);

    [Theory]
    [InlineData(2, 2)]
    [InlineData(3, 2)]
    [InlineData(-1, 2)]
    public void Decode_RaiseThatRaisesNothing_IsRefused(int before, int version) =>
        Assert.Contains("a version is raised from", Refused(BatchCodec.Encode(Header, [LogEntry.RaiseVersion(before, version)])), StringComparison.Ordinal);

    [Fact]
    public void Decode_SkipOfNoSlot_IsRefused() =>
        Assert.Contains("the slot 0 is skipped", Refused(BatchCodec.Encode(Header, [LogEntry.Skip(0)])), StringComparison.Ordinal);

    [Theory]
    [InlineData(-1, 1, 0)]
    [InlineData(1, 0, 0)]
    [InlineData(1, 1, -1)]
    public void Decode_TimerThatNoCommandCanHaveSet_IsRefused(long due, long slot, int ordinal) =>
        Assert.Contains("no command can have set", Refused(BatchCodec.Encode(Header, [LogEntry.FireTimer(new TimerId(due, new Slot(slot), ordinal), default)])), StringComparison.Ordinal);

    [Fact]
    public void Decode_SnapshotBehindFewerThanNoBytes_IsRefused() =>
        Assert.Contains("a snapshot is asked for -1 bytes", Refused(BatchCodec.Encode(Header, [LogEntry.TakeSnapshot(-1)])), StringComparison.Ordinal);

    [Fact]
    public void SkippedSlot_OnlyASkipAlone_IsSeen()
    {
        Assert.Equal(new Slot(7), BatchCodec.SkippedSlot(Batch(LogEntry.Skip(7))));
        Assert.Null(BatchCodec.SkippedSlot(Batch(LogEntry.StateCheck(7))));
        Assert.Null(BatchCodec.SkippedSlot(Batch(LogEntry.RaiseVersion(1, 2))));
        Assert.Null(BatchCodec.SkippedSlot(Batch(LogEntry.Skip(7), LogEntry.Skip(8))));
        Assert.Null(BatchCodec.SkippedSlot(new EntryBatch(new Slot(9), 1, EntryKind.EpochStart, default)));
    }

    private static EntryBatch Batch(params LogEntry[] entries) => new(new Slot(9), entries.Length, EntryKind.Commands, BatchCodec.Encode(Header, entries));

    private static string Refused(byte[] payload) => Assert.Throws<InvalidFrameException>(() => BatchCodec.Decode(payload)).Message;
}
