using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using CsCheck;
using Dike.Paxos;
using Dike.Storage.Files;
using Dike.Storage.Tests.Faults;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Files;

/// <summary>The bytes on disk: any record comes back as it was, and the bytes of known content never change.</summary>
public sealed class FormatTests
{
    private static readonly Gen<EntryBatch> Batch = Gen.Select(
        Gen.Long[1, long.MaxValue / 2], Gen.Int[1, 1000], Gen.Bool, Gen.Byte.Array[0, 6000],
        (first, count, isStart, payload) => new EntryBatch(new Slot(first), count, isStart ? EntryKind.EpochStart : EntryKind.Commands, payload));

    private static readonly Gen<Ballot> AnyBallot = Gen.Select(
        Gen.Long[0, long.MaxValue], Gen.UShort, Gen.UInt, (number, priority, owner) => new Ballot(number, priority, new ReplicaId(owner)));

    private static readonly Gen<ImmutableArray<Member>> AnyMembers = Gen.Select(
        Gen.UInt, Gen.UShort, Gen.String[0, 40], Gen.ULong, (id, priority, node, incarnation) => new Member(new ReplicaId(id), priority, WellFormed(node), incarnation))
        .Array[0, 7].Select(members => members.ToImmutableArray());

    private static readonly Gen<LogWrite> Write = Gen.Select(
        Gen.Long[1, long.MaxValue], Gen.UInt, AnyBallot, Gen.Long[0, long.MaxValue / 2], Batch.Array[0, 5], AnyMembers, Gen.Int[0, 8],
        (number, configuration, ballot, slot, batches, members, kind) =>
            Make(kind, number, new ConfigurationId(configuration), ballot, new Slot(slot), [.. batches], members));

    private static readonly Gen<LogRecord> Record = Gen.Select(Gen.Int[0, int.MaxValue], Write, (group, write) => new LogRecord(new GroupId(group), write));

    [Fact]
    public void Write_AnyRecords_ReadsBackTheSame() =>
        Record.Array[1, 8].Seeded().Sample(
            records =>
            {
                byte[] blocks = Encode(records);
                Assert.Equal(records.Select(LogWrites.Describe), Decode(blocks).Select(LogWrites.Describe));
                Assert.Equal(BlockFormat.BlocksFor(records.Sum(record => RecordFormat.Measure(record.Write))) * BlockFormat.BlockBytes, blocks.Length);
            },
            iter: 500);

    [Fact]
    public void TryRead_AnyByteOfARecordChanged_SaysWhy() =>
        Gen.Select(Record, Gen.Int[0, int.MaxValue], Gen.Byte[1, 255]).Seeded().Sample(
            (record, at, mask) =>
            {
                byte[] bytes = Payload(Encode([record]));
                int used = (int)RecordFormat.Measure(record.Write);
                int padding = bytes.Length - RecordHeader.Bytes - PayloadBytes(bytes);
                int offset = at % (used - padding);
                bytes[offset] ^= mask;
                Assert.NotNull(RecordFormat.TryRead(bytes, 0, out _, out _));
            },
            iter: 500);

    [Fact]
    public void TryRead_Garbage_NeverThrows() =>
        Gen.Byte.Array[0, 300].Seeded().Sample(bytes => Assert.NotNull(RecordFormat.TryRead(bytes, 0, out _, out _)), iter: 2000);

    [Fact]
    public void SegmentHeader_KnownContent_HasTheGoldenBytes()
    {
        byte[] block = new byte[BlockFormat.BlockBytes];
        SegmentHeader header = new(JournalOnFaultyDisk.Identity, 0x1122334455667788, 3, 3, 16 * 1024 * 1024);
        header.Write(block);
        AssertGolden("segment-header", block);
        Assert.Equal(header, SegmentHeader.Read(block, out _));
    }

    [Fact]
    public void Blocks_KnownRecords_HaveTheGoldenBytes()
    {
        byte[] blocks = Encode(
        [
            LogWrites.Promise(1, 2),
            LogWrites.Accept(3, 4, "one"u8.ToArray(), "second"u8.ToArray()),
            LogWrites.Sync(5, 6, 7, "kept seven"u8.ToArray()),
            LogWrites.Decided(8, 9, 10),
            LogWrites.Accept(11, 12, LogWrites.Payload(4000, 13)),
        ]);
        Assert.Equal(2 * BlockFormat.BlockBytes, blocks.Length);
        AssertGolden("batch", blocks);
    }

    [Fact]
    public void Blocks_RecordsOfMembersAndSnapshots_HaveTheGoldenBytes()
    {
        ImmutableArray<Member> members = [new(new ReplicaId(2), 3, "one", 0x1122334455667788), new(new ReplicaId(0x01000004), 5, "two", 9)];
        var snapshot = new SnapshotInfo(new Slot(70), new ConfigurationId(6), members, 4096, new UInt128(0x0102030405060708, 0x1112131415161718));
        byte[] blocks = Encode(
        [
            new LogRecord(new GroupId(1), new ConfigurationWrite(2, new ConfigurationId(5), new ReplicaId(2), members, true)),
            new LogRecord(new GroupId(1), new ConfigurationWrite(3, new ConfigurationId(6), new ReplicaId(2), members[1..], false)),
            new LogRecord(new GroupId(1), new LearnWrite(4, new ConfigurationId(6), [new EntryBatch(new Slot(71), 2, EntryKind.Commands, "learned"u8.ToArray())])),
            new LogRecord(new GroupId(1), new SnapshotWrite(5, new ConfigurationId(6), snapshot)),
            new LogRecord(new GroupId(1), new RepairWrite(6, new ConfigurationId(6), new EntryBatch(new Slot(71), 2, EntryKind.Commands, "learned"u8.ToArray()))),
        ]);
        AssertGolden("members", blocks);
    }

    [Fact]
    public void Blocks_Checkpoints_HaveTheGoldenBytes()
    {
        ImmutableArray<Member> members = [new(new ReplicaId(2), 3, "one", 0x1122334455667788)];
        var state = new RecoveredState(new ConfigurationId(6), LogWrites.Ballot, LogWrites.Ballot with { Number = 5 }, new Slot(71), [new EntryBatch(new Slot(71), 2, EntryKind.Commands, "inside"u8.ToArray())])
        {
            Snapshot = new SnapshotInfo(new Slot(70), new ConfigurationId(6), members, 4096, new UInt128(0x0102030405060708, 0x1112131415161718)),
            Self = new ReplicaId(2),
            Members = members,
        };
        var learner = new RecoveredState(new ConfigurationId(6), Ballot.None, Ballot.None, Slot.None, []) { Self = new ReplicaId(9), Members = members, IsVoter = false, HasLeft = true };
        byte[] blocks = Encode([new LogRecord(new GroupId(1), new CheckpointWrite(7, state, new Slot(72))), new LogRecord(new GroupId(2), new CheckpointWrite(0, learner, new Slot(3)))]);
        AssertGolden("checkpoint", blocks);
    }

    /// <summary>A checkpoint whose fields make no sense is refused with a reason, whatever its checksum says.</summary>
    [Fact]
    public void TryRead_CheckpointThatIsNone_SaysWhy()
    {
        byte[] description = DescriptionFormat.ToBytes(new CheckpointWrite(1, RecoveredState.Empty, Slot.None));
        RecordHeader header = new(0, description.Length, RecordKind.Checkpoint, new GroupId(1), ConfigurationId.First, 1, Ballot.None, Slot.First, Slot.None, 0);
        Assert.Null(CheckpointFormat.TryRead(header, [], description, out _));

        Assert.NotNull(CheckpointFormat.TryRead(header, [], description.AsSpan(0, description.Length - 1), out _));
        Assert.NotNull(CheckpointFormat.TryRead(header, [], [.. description, 0], out _));
        foreach ((int at, byte value) in new (int, byte)[] { (34, 5), (34, 16), (35, 255), (39, 3) })
        {
            byte[] wrong = [.. description];
            wrong[at] = value;
            Assert.NotNull(CheckpointFormat.TryRead(header, [], wrong, out LogWrite? write));
            Assert.Null(write);
        }
    }

    /// <summary>What passes the checksums may still be no members: it is refused with a reason, never guessed.</summary>
    [Theory]
    [InlineData(4, 2)]
    [InlineData(5, 255)]
    [InlineData(6, 255)]
    [InlineData(21, 255)]
    public void TryRead_DescriptionThatIsNone_SaysWhy(int at, byte value)
    {
        byte[] description = DescriptionFormat.ToBytes(
            new ConfigurationWrite(2, new ConfigurationId(5), new ReplicaId(2), [new Member(new ReplicaId(2), 3, "one", 7)], true));
        description[at] = value;
        RecordHeader header = new(0, description.Length, RecordKind.Configuration, new GroupId(1), new ConfigurationId(5), 2, Ballot.None, Slot.First, Slot.None, 0);

        Assert.NotNull(DescriptionFormat.TryRead(header, description, out LogWrite? write));
        Assert.Null(write);
        Assert.NotNull(DescriptionFormat.TryRead(header, description.AsSpan(0, 3), out _));
        Assert.NotNull(DescriptionFormat.TryRead(header with { Kind = RecordKind.Snapshot }, description.AsSpan(0, 20), out _));
    }

    [Fact]
    public void Document_KnownContent_HasTheGoldenBytes()
    {
        byte[] file = new byte[DocumentFormat.FileBytes(5)];
        DocumentFormat.Write(file, "identity", "hello"u8);
        AssertGolden("document", file);
    }

    [Fact]
    public void SnapshotFooter_KnownSnapshot_HasTheGoldenBytes()
    {
        ImmutableArray<Member> members = [new(new ReplicaId(2), 3, "one", 0x1122334455667788), new(new ReplicaId(0x01000004), 5, "two", 9)];
        var snapshot = new SnapshotInfo(new Slot(70), new ConfigurationId(6), members, 9000, new UInt128(0x0102030405060708, 0x1112131415161718));
        var footer = new SnapshotFooter(new GroupId(7), snapshot, 4096, [0xA1, 0xA2, 0xA3]);
        AssertGolden("snapshot-footer", footer.ToBytes());
        AssertGolden("snapshot-pack", new SnapshotPack("", [footer, footer with { Group = new GroupId(8) }]).TableToBytes());
        PatchPiece[] pieces = [new(0, 0, IsOwn: true), new(100, 0x1234, IsOwn: false)];
        AssertGolden("snapshot-patch", new PatchTable(footer, new Slot(60), pieces, OwnBytes: 4096).ToBytes());
    }

    [Fact]
    public void JournalManifest_KnownJournal_HasTheGoldenBytes()
    {
        FaultyFileSystem disk = new();
        using DataDirectory directory = DataDirectory.Open(JournalOnFaultyDisk.Place, disk);
        JournalManifest manifest = new(0x1122334455667788, First: 3, Last: 9, FirstLsn: 40);
        manifest.Write(directory);
        AssertGolden("journal-manifest", disk.BytesOf($"{JournalOnFaultyDisk.Place}/journal.dike"));
        Assert.Equal(manifest, JournalManifest.Read(directory));

        var groups = new GroupIndex(77, [new GroupSpan(new GroupId(0), ConfigurationId.First, 40, 41), new GroupSpan(new GroupId(7), new ConfigurationId(3), 42, 0x0102030405060708)]);
        (manifest with { Groups = groups }).Write(directory);
        AssertGolden("journal-manifest-groups", disk.BytesOf($"{JournalOnFaultyDisk.Place}/journal.dike"));
        GroupIndex read = JournalManifest.Read(directory)!.Groups;
        Assert.Equal(groups.Through, read.Through);
        Assert.Equal<GroupSpan>(groups.Spans, read.Spans);
    }

    [Fact]
    public void StoreMark_OfAKnownJournal_HasTheGoldenBytes()
    {
        FaultyFileSystem disk = new();
        using DataDirectory directory = DataDirectory.Open(JournalOnFaultyDisk.Place, disk);

        // A first segment without a block is taken over with its id, which is drawn otherwise.
        byte[] segment = new byte[JournalOnFaultyDisk.SegmentBytes];
        new SegmentHeader(JournalOnFaultyDisk.Identity, 0x1122334455667788, 1, 1, segment.Length).Write(segment.AsSpan(0, BlockFormat.BlockBytes));
        disk.Damage(JournalOnFaultyDisk.SegmentPath(1), segment);
        JournalFiles.Open(directory, JournalOnFaultyDisk.Identity, segment.Length);

        AssertGolden("store", disk.BytesOf($"{JournalOnFaultyDisk.Place}/store.dike"));
        Assert.Equal(StoreMark.Journal, StoreMark.HolderOf(directory));
    }

    private static LogWrite Make(int kind, long number, ConfigurationId configuration, Ballot ballot, Slot slot, ImmutableArray<EntryBatch> batches, ImmutableArray<Member> members) => kind switch
    {
        0 => new PromiseWrite(number, configuration, ballot),
        1 => new AcceptWrite(number, configuration, ballot, batches),
        2 => new SyncWrite(number, configuration, ballot, slot, batches),
        3 => new ConfigurationWrite(number, configuration, ballot.Owner, members, ballot.Priority % 2 == 0),
        4 => new LearnWrite(number, configuration, batches),
        5 => new SnapshotWrite(number, configuration, new SnapshotInfo(slot, configuration, members, ballot.Number, (UInt128)ballot.Number * 12345)),
        6 => new CheckpointWrite(number, StateOf(configuration, ballot, slot, batches, members), slot),
        7 when !batches.IsEmpty => new RepairWrite(number, configuration, batches[0]),
        _ => new DecidedWrite(number, configuration, slot),
    };

    private static RecoveredState StateOf(ConfigurationId configuration, Ballot ballot, Slot slot, ImmutableArray<EntryBatch> batches, ImmutableArray<Member> members) =>
        new(configuration, ballot, ballot with { Number = ballot.Number / 2 }, slot, [.. batches])
        {
            Snapshot = ballot.Priority % 3 == 0 ? null : new SnapshotInfo(slot, configuration, members, ballot.Number, (UInt128)ballot.Number * 54321),
            Self = ballot.Owner,
            Members = members,
            IsVoter = ballot.Priority % 2 == 0,
            HasLeft = ballot.Priority % 5 == 0,
            IsInDoubt = ballot.Priority % 7 == 0,
        };

    /// <summary>Half a surrogate is no text, and no node's name.</summary>
    private static string WellFormed(string text) => new([.. text.Where(one => !char.IsSurrogate(one))]);

    private static byte[] Encode(LogRecord[] records)
    {
        using BatchBuffer buffer = new();
        foreach (LogRecord record in records)
        {
            RecordFormat.Write(record, buffer);
        }

        return buffer.Seal(new BlockHeader(0x1122334455667788, 3, 40, 2, 39, 500, 0, 0, records.Length, 0, BatchKind.Records)).ToArray();
    }

    private static List<LogRecord> Decode(byte[] blocks)
    {
        BatchReader reader = new();
        List<LogRecord> records = [];
        foreach (byte[] block in blocks.Chunk(BlockFormat.BlockBytes))
        {
            Assert.True(BlockFormat.TryReadHeader(block, out BlockHeader header));
            reader.Add(header, block.AsSpan(BlockFormat.HeaderBytes, header.Used));
        }

        Assert.Null(reader.Visit(records.Add));
        return records;
    }

    private static byte[] Payload(byte[] blocks) =>
    [
        .. blocks.Chunk(BlockFormat.BlockBytes).SelectMany(block =>
        {
            Assert.True(BlockFormat.TryReadHeader(block, out BlockHeader header));
            return block.Skip(BlockFormat.HeaderBytes).Take(header.Used);
        }),
    ];

    private static int PayloadBytes(byte[] record)
    {
        Assert.Null(RecordHeader.TryRead(record, out RecordHeader header));
        return header.PayloadBytes;
    }

    /// <summary>Compares with a dump of 16 bytes per line; lines of zeros are left out. A change of the format needs a new version, not a new golden file.</summary>
    /// <summary>Where a format is meant to change, DIKE_WRITE_GOLDEN=1 writes the files anew, and the difference is read.</summary>
    private static void AssertGolden(string name, byte[] bytes, [CallerFilePath] string caller = "")
    {
        StringBuilder dump = new();
        for (int at = 0; at < bytes.Length; at += 16)
        {
            ReadOnlySpan<byte> line = bytes.AsSpan(at, 16);
            if (line.ContainsAnyExcept((byte)0))
            {
                dump.Append(CultureInfo.InvariantCulture, $"{at:x6}  {Convert.ToHexStringLower(line)}\n");
            }
        }

        string path = Path.Combine(Path.GetDirectoryName(caller)!, "Golden", name + ".hex");
        if (Environment.GetEnvironmentVariable("DIKE_WRITE_GOLDEN") == "1")
        {
            File.WriteAllText(path, dump.ToString());
        }

        Assert.Equal(File.Exists(path) ? File.ReadAllText(path) : string.Empty, dump.ToString());
    }
}
