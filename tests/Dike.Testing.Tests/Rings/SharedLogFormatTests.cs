using System.IO.Hashing;
using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Tests.Changes;
using Dike.Wire;

namespace Dike.Testing.Tests.Rings;

/// <summary>The bytes that a shared log leaves in journals, snapshots and stores of records.</summary>
public sealed class SharedLogFormatTests
{
    private const int LogGroup = 2;

    private static readonly HostedRing CellarRing = new(1, nameof(Cellar), nameof(Cellar), StateScope.Key);
    private static readonly HostedRing TallyRing = new(3, nameof(Tally), nameof(Tally), StateScope.Key);
    private static readonly BatchHeader Header = new(1, TimeSpan.TicksPerDay, 42, TimeSpan.TicksPerHour, 100_000) { Secret = new IdSecret(7) };

    private readonly AppliedRing _log = CreateLog();
    private ulong _sequence;

    [Fact]
    public void Batch6_HasTheStoredBytes()
    {
        var hosted = new HostedBatch(1, [new RingTerms(3, "Limit\u00005\0", "ByTag _tags\n")]);
        LogEntry[] entries = [Command(CellarRing, nameof(Cellar.Store), "a", 5)];

        GoldenFile.Matches("Rings/Formats/Batch6.hex", BatchCodec.Encode(Header with { Hosted = hosted, Settings = "Rate\u00002\0" }, entries));

        var stored = new EntryBatch(Slot.First, 1, EntryKind.Commands, GoldenFile.Read("Rings/Formats/Batch6.hex"));
        LogBatch read = BatchCodec.DecodeDecided(stored, new LogEntry[1], null);
        Assert.Equal((6, 1), (stored.Payload.Span[0], BatchCodec.HostedGroupOf(stored.Payload.Span)));
        Assert.Equal(("Rate\u00002\0", null), (read.Header.Settings, read.Header.Indexes));
        Assert.Equal(hosted.Others[0], read.Header.Hosted!.TermsOf(3));
        Assert.Equal("a", read.Entries[0].Key);
    }

    [Fact]
    public void SkipUnfinished_HasTheStoredBytes()
    {
        GoldenFile.Matches("Rings/Formats/SkipUnfinished.hex", BatchCodec.Encode(Header, [LogEntry.Skip(0x1122, LogEntryKind.SkipUnfinished)]));

        LogEntry read = Assert.Single(BatchCodec.Decode(GoldenFile.Read("Rings/Formats/SkipUnfinished.hex")).Entries);
        Assert.Equal((LogEntryKind.SkipUnfinished, 0x1122), (read.Kind, read.SkippedSlot));
    }

    [Fact]
    public void RingChanges_HaveTheStoredBytes()
    {
        RingChange[] changes = [new(RingChangeKind.Join, CellarRing, Version: 2), new(RingChangeKind.Leave, TallyRing)];

        GoldenFile.Matches("Rings/Formats/RingChanges.hex", BatchCodec.Encode(Header, [.. changes.Select(change => change.ToEntry())]));

        LogBatch read = BatchCodec.Decode(GoldenFile.Read("Rings/Formats/RingChanges.hex"));
        Assert.Equal(changes, read.Entries.Select(entry => RingChange.Decode(entry.Arguments.Span)));
    }

    [Fact]
    public void RevisionOfALog_HasTheStoredBytes()
    {
        var revision = Revision.OfLog(
        [
            new LoggedMachine(Revision.Of("machine 02\n", "Tally machine | key | 1 | 1\n"), IsDormant: true),
            new LoggedMachine(Revision.Of("machine 01\n", "Cellar machine | key | 1 | 1\n")),
        ]);
        LogEntry entry = new RevisionChange(RevisionChangeKind.Extend, Slot.None, revision).ToEntry();

        GoldenFile.Matches("Rings/Formats/LogRevision.hex", entry.Arguments.Span);

        Assert.Same(revision, RevisionChange.Decode(GoldenFile.Read("Rings/Formats/LogRevision.hex")).To);
    }

    [Fact]
    public void Content8_HasTheStoredBytes_AndLoadsEveryRing()
    {
        Fill();
        SnapshotContent saved = Copies.Save(_log);
        byte[] bytes = new byte[4 << 10];
        Assert.InRange(saved.Info.Bytes, 1, bytes.Length);

        GoldenFile.Matches("Rings/Formats/SnapshotContent8.hex", bytes.AsSpan(0, saved.Read(0, bytes)));

        byte[] stored = GoldenFile.Read("Rings/Formats/SnapshotContent8.hex");
        Assert.Equal("DIKESNA\u0008\u0004"u8, stored.AsSpan(0, 9));
        AssertIsHere(Load(saved.Info, stored));
    }

    [Fact]
    public void Content8_ThatEndsEarly_IsRefused()
    {
        Fill();
        SnapshotInfo info = Copies.Save(_log).Info;
        byte[] stored = GoldenFile.Read("Rings/Formats/SnapshotContent8.hex");

        for (int length = 1; length < stored.Length; length++)
        {
            Assert.Throws<InvalidFrameException>(() => Load(info, stored[..length]));
        }
    }

    [Fact]
    public void ChangeSets_OfAllRings_LeadACopyToOneSlot()
    {
        Fill();
        RestoredState copy = Copies.Load(Copies.Save(_log), LogGroup, CreateType());
        using var tracker = new LogTracker(_log.Rings);
        Apply(CellarRing, Command(CellarRing, nameof(Cellar.Store), "b", 7));
        Apply(TallyRing, Command(TallyRing, nameof(Tally.Add), "x", 1));

        var reader = new LogSetReader(copy.Tables, copy.Slot);
        foreach (ChangeSetWriter set in tracker.Cut())
        {
            reader.Add(Copies.BytesOf(set));
        }

        AssertIsHere(reader.End());
    }

    [Fact]
    public void Manifest3_HasTheStoredBytes()
    {
        var keys = new GroupKeys(RecordedLog.OnDisk(new MachineType<Cellar>()).Disk!, LogGroup);
        List<SavedLayer> layers =
        [
            new(new Slot(9), 5, CreateLayer(11)) { Ring = 1 },
            new(new Slot(9), 5, CreateLayer(12)) { Ring = 3, Indexes = [new SavedIndex(0x77, CreateLayer(13))] },
        ];

        GoldenFile.Matches("Rings/Formats/Manifest3.hex", LayerManifest.Write(layers).Span);

        byte[] stored = GoldenFile.Read("Rings/Formats/Manifest3.hex");
        List<SavedLayer> read = LayerManifest.Read(stored, keys);
        Assert.Equal(3, stored[0]);
        Assert.Equal([(1, 0), (3, 1)], read.Select(layer => (layer.Ring, layer.Indexes.Count)));
        Assert.Equal(stored, LayerManifest.Write(read).ToArray());

        Layer CreateLayer(long id) => new(keys, new LayerPlace(id, Parent: null, Slot.None, Bytes: 100)) { Totals = new(1, 2, 3, 4, 5) };
    }

    private static SharedLogType CreateType() => new(static name => name switch
    {
        nameof(Cellar) => new MachineType<Cellar>(),
        nameof(Tally) => new MachineType<Tally>(),
        _ => null,
    });

    private static AppliedRing CreateLog()
    {
        SharedLogType type = CreateType();
        return new RecordedLog(new GroupDescription(new GroupId(LogGroup), SharedLogType.WireName, 0, [], ReplicaId.None), type).CreateApplier(type);
    }

    private static RestoredState Load(SnapshotInfo info, byte[] bytes)
    {
        info = info with { Bytes = bytes.Length, ContentHash = XxHash128.HashToUInt128(bytes) };
        return Copies.Load(new SnapshotContent(info, bytes.Length, Read), LogGroup, CreateType());

        int Read(int index, Span<byte> into)
        {
            bytes.CopyTo(into);
            return index == 0 ? bytes.Length : 0;
        }
    }

    private void AssertIsHere(RestoredState state)
    {
        AppliedRing copy = CreateLog();
        copy.AppliedLog.Restore(state);

        Assert.Equal([CellarRing, TallyRing], copy.Rings.Hosted.Select(ring => ring.Ring));
        Assert.Equal(_log.Rings.Hosted.Select(ring => ring.States.Keys.Order()), copy.Rings.Hosted.Select(ring => ring.States.Keys.Order()));
        Assert.Equal((_log.Applied, _log.ComputeHash()), (copy.Applied, copy.ComputeHash()));
    }

    /// <summary>It names no revision, so that the stored bytes do not depend on the code of the two machines.</summary>
    private void Fill()
    {
        Apply(ring: null, LogEntry.RaiseLevel(FeatureLevels.SharedLogs));
        Apply(ring: null, new RingChange(RingChangeKind.Join, CellarRing, Version: 1).ToEntry());
        Apply(ring: null, new RingChange(RingChangeKind.Join, TallyRing, Version: 1).ToEntry());
        Apply(CellarRing, Command(CellarRing, nameof(Cellar.Store), "a", 5));
        Apply(TallyRing, Command(TallyRing, nameof(Tally.Add), "a", 2));
        Assert.All(_log.Rings.Hosted, ring => Assert.Equal(["a"], ring.States.Keys));
    }

    private LogEntry Command(HostedRing ring, string method, string key, int argument)
    {
        uint tag = CreateType().Of(ring).Contract.Methods.Single(one => one.Name == method).Tag;
        var id = new CommandId(1, 1, ++_sequence);
        byte[] arguments = BitConverter.GetBytes(argument);
        return LogEntry.Command(new Call(1, ring.Group, ring.Name, tag, false, Consistency.Linearizable, id, 0, 1, 1, key, arguments), default);
    }

    private void Apply(HostedRing? ring, LogEntry entry)
    {
        BatchHeader header = Header with
        {
            Secret = _log.Tables.Level >= FeatureLevels.KeyedIds ? Header.Secret : null,
            Hosted = ring is null ? null : new HostedBatch(ring.Group, []),
        };
        _log.AppliedLog.Apply(new EntryBatch(_log.Applied + 1, 1, EntryKind.Commands, BatchCodec.Encode(header, [entry])), [], new ApplyOutputs());
    }
}
