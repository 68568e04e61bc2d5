using Dike.Node.Replicated;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Testing.Tests.Changes;

/// <summary>The format of a change set, what its reader refuses, and the changes that the simulator's workloads seldom make.</summary>
public sealed class ChangeSetTests
{
    private const string Fixture = "Changes/ChangeSet1.hex";

    // The level of the stored set. At it, an erasure also removes timers and effects.
    private readonly AppliedTally _tally = new(FeatureLevels.LoggedSets);

    private RecordTable Source => _tally.AppliedRing.Tables;

    [Fact]
    public void EveryKind_GoesWholeOrIsTracked() =>
        Assert.Equal(RecordKinds.All.Length, ChangeSetFormat.WholeKinds.Length + ChangeSetFormat.TrackedKinds.Length);

    [Fact]
    public void Format1_HasTheStoredBytes_AndTheyApply()
    {
        (SnapshotContent before, byte[] set) = Sample();

        GoldenFile.Matches(Fixture, set);

        _tally.AssertLeadsHere(Load(before), GoldenFile.Read(Fixture));
        Assert.Superset(ChangeSetFormat.TrackedKinds.Select(kind => $"{kind.Section}").ToHashSet(), Copies.KindsIn(set));
    }

    [Theory]
    [InlineData(nameof(SnapshotSection.States))]
    [InlineData(nameof(SnapshotSection.Timers))]
    [InlineData(nameof(SnapshotSection.Events))]
    [InlineData(nameof(SnapshotSection.Removals))]
    public void Set_ThatLacksRecords_IsRefused(string lost)
    {
        (SnapshotContent before, byte[] set) = Sample();
        byte[] lacking = Rewrite(set, (section, _) => section != Enum.Parse<SnapshotSection>(lost));

        var error = Assert.Throws<InvalidFrameException>(() => new ChangeSetReader(Load(before), 1).Add(lacking));

        Assert.Matches(@"leaves \d+ records of \w+, expected \d+", error.Message);
    }

    /// <summary>The child of a split gets only its own events, but the places of all erased ones.</summary>
    [Fact]
    public void PartOfASet_WithoutCounts_TakesPlacesBetweenItsEvents()
    {
        RecordTable child = _tally.Copy();
        using var tracker = new ChangeTracker(_tally.AppliedRing);
        Array.ForEach(["own", "other", "own", "other", "own"], key => _tally.Add(key));
        new ChangeSetReader(child, 1).Add(Rewrite(Copies.BytesOf(tracker.Cut()), IsOwn));
        Assert.Equal(["own", "own", "own"], child.Events.Retained.ToArray().Select(one => one.Key));

        _tally.Leave("other");
        _tally.AssertLeadsHere(child, Rewrite(Copies.BytesOf(tracker.Cut()), IsOwn));

        static bool IsOwn(SnapshotSection section, byte[] item) => section != SnapshotSection.Counts
            && (section != SnapshotSection.Events || Payloads.Decode(item, StoredEvent.Read).Key != "other");
    }

    [Fact]
    public void Set_OfOtherTables_IsRefusedBeforeTheyChange()
    {
        (SnapshotContent before, byte[] set) = Sample();
        RecordTable copy = Load(before);
        var revised = new AppliedTally(FeatureLevels.LoggedSets);
        revised.NameRevision();

        Assert.Contains("of group 1, expected 2", Refusal(copy, group: 2), StringComparison.Ordinal);
        Assert.Contains("the state is of slot 1", Refusal(copy, slot: Slot.First), StringComparison.Ordinal);
        Assert.Contains("the state is of slot 99", Refusal(copy, slot: new Slot(99)), StringComparison.Ordinal);
        Assert.Contains("expected 7", Refusal(new AppliedTally(level: 7).Copy()), StringComparison.Ordinal);
        Assert.Contains("another revision", Refusal(revised.Copy()), StringComparison.Ordinal);
        _tally.AssertLeadsHere(copy, set);

        string Refusal(RecordTable tables, int group = 1, Slot? slot = null) =>
            Assert.Throws<InvalidFrameException>(() => new ChangeSetReader(tables, group, slot).Add(set)).Message;
    }

    [Fact]
    public void Set_CutShortOrContinued_IsRefused()
    {
        (SnapshotContent before, byte[] set) = Sample();
        var reader = new ChangeSetReader(Load(before), 1);

        reader.Add(set.AsSpan(..^1));

        Assert.Throws<InvalidFrameException>(reader.End);
        Assert.Throws<InvalidFrameException>(() => reader.Add([set[^1], 0]));
    }

    [SlowFact]
    public void Set_WithAnyByteChanged_IsRefusedOrReadButNothingElse()
    {
        (SnapshotContent before, byte[] set) = Sample();
        foreach ((int index, byte value) in Enumerable.Range(0, set.Length).SelectMany(_ => new byte[] { 0, 1, 0x7f, 0xff }, ValueTuple.Create))
        {
            byte[] changed = [.. set];
            changed[index] = value;
            Exception? thrown = Record.Exception(() => new ChangeSetReader(Load(before), 1).Add(changed));
            Assert.True(thrown is null or InvalidFrameException, $"byte {index}: {thrown}");
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(FeatureLevels.Newest)]
    public void Keys_ThatChangeWhileTheSetIsWritten_AreThoseOfTheCut(int level)
    {
        var tally = new AppliedTally(level, new MachineType<TerseTally>());
        var twin = new AppliedTally(level, new MachineType<TerseTally>());
        RecordTable copy = tally.Copy();
        using var tracker = new ChangeTracker(tally.AppliedRing);
        foreach (AppliedTally one in new[] { tally, twin })
        {
            Array.ForEach(["kept", "changed", "dropped"], key => one.AppliedRing.States.Replace(key, one.AppliedRing.Type.Create()));
            one.AppliedRing.States.Replace("created", null);
        }

        using ChangeSetWriter writer = tracker.Cut();
        tally.Add("changed");
        tally.Add("created");
        tally.AppliedRing.States.Replace("dropped", null);

        twin.AssertLeadsHere(copy, Copies.BytesOf(writer));
        tally.AssertLeadsHere(copy, Copies.BytesOf(tracker.Cut()));
    }

    [Fact]
    public void ExpiredSessions_AndPurgedErasures_Go()
    {
        Sample();
        RecordTable copy = _tally.Copy();
        using var tracker = new ChangeTracker(_tally.AppliedRing);

        _tally.Now += 2 * ErasedKeys.KeepTicks;
        _tally.Session = _tally.Now;
        _tally.Execute(new PurgeStep(new PurgeOrder(PurgeAction.Release, _tally.AppliedRing.Applied.Value, 0, [])));

        byte[] set = Copies.BytesOf(tracker.Cut());
        Assert.Superset(new HashSet<string> { "-Sessions", "-Idempotency", "-Erasures", "-ErasedKeys" }, Copies.KindsIn(set));
        _tally.AssertLeadsHere(copy, set);
    }

    /// <summary>A set has them by their tags, so a new key may come before the removal of the oldest.</summary>
    [Fact]
    public void FullTableOfErasedKeys_LosesOnlyItsOldest()
    {
        Source.ErasedKeys.Load(Enumerable.Range(1, ErasedKeys.MaxCount).Select(number => (_tally.Now + number, (ulong)number + 10)));
        RecordTable copy = _tally.Copy();
        using var tracker = new ChangeTracker(_tally.AppliedRing);

        Source.ErasedKeys.Remove(500);
        Source.ErasedKeys.Add(1, 2 * _tally.Now);
        new ChangeSetReader(copy, 1).Add(Copies.BytesOf(tracker.Cut()));

        Assert.Equal(Source.ErasedKeys.ToArray(), copy.ErasedKeys.ToArray());
    }

    [Fact]
    public void StateOfAPartition_LeavesTheMigratedHash_AndJoinsItAgain()
    {
        var tally = new AppliedTally(build: new MachineType<SharedTally>());
        tally.NameRevision();
        tally.Add("a");
        RecordTable copy = tally.Copy(new MachineType<WideSharedTally>());
        ulong before = copy.Revision.MigratedHash;
        using var tracker = new ChangeTracker(tally.AppliedRing);

        tally.Add("b");

        tally.AssertLeadsHere(copy, Copies.BytesOf(tracker.Cut()));
        Assert.DoesNotContain(copy.Revision.MigratedHash, new[] { 0UL, before });
    }

    /// <summary>They count towards the limit of timers, so a replica that counted another number would reject other commands.</summary>
    [Fact]
    public void PreparedTimers_ThatAMigrationDrops_NoLongerCount()
    {
        _tally.NameRevision();
        RecordTable copy = _tally.Copy(new MachineType<WideTally>());
        using var tracker = new ChangeTracker(_tally.AppliedRing);

        _tally.PrepareSpread("a");

        _tally.AssertLeadsHere(copy, Copies.BytesOf(tracker.Cut()));
        Assert.Equal((2, 1), (Source.Transactions.Timers, copy.Transactions.Timers));
    }

    [Fact]
    public void CallThatTheBuildLacks_RefusesItAsALoadDoes_AndLaterSetsStillEnd()
    {
        _tally.NameRevision();
        _tally.Add("a");
        RecordTable copy = _tally.Copy(new MachineType<TerseTally>());
        using var tracker = new ChangeTracker(_tally.AppliedRing);
        Assert.Null(copy.Revision.Refusal);

        for (int round = 0; round < 2; round++)
        {
            _tally.Spread("a");
            var reader = new ChangeSetReader(copy, 1);
            reader.Add(Copies.BytesOf(tracker.Cut()));

            Assert.Equal(_tally.AppliedRing.Applied, reader.End().Slot);
            Assert.Contains("A timer of Tally.Whistle", copy.Revision.Refusal, StringComparison.Ordinal);
            Assert.Equal(_tally.Copy(new MachineType<TerseTally>()).Revision.Refusal, copy.Revision.Refusal);
        }
    }

    [Theory]
    [InlineData("level")]
    [InlineData("revision")]
    [InlineData("restore")]
    [InlineData("snapshot")]
    public void Tracker_AfterWhatNoSetCanTell_IsBroken(string cause)
    {
        var tally = new AppliedTally(level: 7);
        RestoredState later = Copies.Load(Copies.Save(tally.AppliedRing), 1, tally.AppliedRing.Type) with { Slot = tally.AppliedRing.Applied + 2 };
        using var tracker = new ChangeTracker(tally.AppliedRing);
        using ChangeSetWriter writer = tracker.Cut();
        tally.Apply(LogEntry.RaiseLevel(7));
        Assert.False(tracker.IsBroken);

        Action happen = cause switch
        {
            "level" => () => tally.Apply(LogEntry.RaiseLevel(8)),
            "revision" => tally.NameRevision,
            "restore" => () => tally.Apply(LogEntry.Restore(new RestoreStep(BackupAction.Close, 1, 0, default).Encode())),
            _ => () => tally.AppliedRing.AppliedLog.Restore(later),
        };
        happen();

        Assert.True(tracker.IsBroken);
        Assert.Equal(cause == "snapshot", writer.Next(int.MaxValue).IsEmpty);
        Assert.Equal(cause == "snapshot", writer.Failure is not null);
    }

    [Fact]
    public void Tracker_IsAloneOnItsTables_AndLeavesNothingBehind()
    {
        var tracker = new ChangeTracker(_tally.AppliedRing);
        _tally.Add("a");
        ChangeSetWriter writer = tracker.Cut();
        Assert.Throws<InvariantViolatedException>(() => new ChangeTracker(_tally.AppliedRing));
        Assert.Throws<InvariantViolatedException>(tracker.Cut);

        writer.Dispose();
        tracker.Dispose();
        _tally.Spread("a");

        Assert.Equal((0L, 0, false), (tracker.Bytes, tracker.Records, Source.States.IsCaptured));
        Assert.True(Source is { Timers.Noted: null, Sessions.Changed: null, Tracker: null });
    }

    [Fact]
    public void Set_HasOnlyWhatHasChanged_AndItsEstimateIsClose()
    {
        AddToKeys(2_000);
        Copies.Save(_tally.AppliedRing);
        using var tracker = new ChangeTracker(_tally.AppliedRing);
        int head = Copies.BytesOf(tracker.Cut()).Length;

        AddToKeys(200);
        (long estimate, int records) = (tracker.Bytes, tracker.Records);

        Assert.InRange(head, 1, 1_000);
        Assert.Equal(3 * 200, records);
        Assert.InRange(Copies.BytesOf(tracker.Cut()).Length - head, estimate / 4, 2 * estimate);

        void AddToKeys(int count)
        {
            for (int number = 0; number < count; number++)
            {
                _tally.Session++;
                _tally.Add($"key-{number}");
            }
        }
    }

    private static RecordTable Load(SnapshotContent snapshot) => Copies.Load(snapshot, 1, new MachineType<Tally>()).Tables;

    /// <summary>Keeps some items of a set.</summary>
    private static byte[] Rewrite(byte[] set, Func<SnapshotSection, byte[], bool> keeps)
    {
        List<(SnapshotSection Section, List<byte[]> Items)> sections = [];
        new ChangeSetParser((section, _) => sections.Add((section, [])), item => sections[^1].Items.Add(item.ToArray())).Add(set);
        return Payloads.Encode(writer =>
        {
            writer.Raw(ChangeSetFormat.Start);
            foreach ((SnapshotSection section, List<byte[]> items) in sections)
            {
                writer.UInt16((ushort)section);
                writer.List<byte[]>([.. items.Where(item => keeps(section, item))], item => writer.Bytes(item));
            }
        }).ToArray();
    }

    /// <summary>A snapshot, and a set after it that has every tracked kind.</summary>
    private (SnapshotContent Before, byte[] Set) Sample()
    {
        _tally.Add("gone");
        _tally.Spread("gone");
        SnapshotContent before = Copies.Save(_tally.AppliedRing);
        using var tracker = new ChangeTracker(_tally.AppliedRing);
        _tally.Add("new", 5);
        _tally.Spread("new");
        _tally.Spread("new");
        _tally.Leave("gone");
        _tally.Execute(new ReleaseResults([new SessionRelease(_tally.Session, 1, 3, [1])]));
        Source.Sessions.Idempotency.Put(new IdempotencyRecord(5, 2 * _tally.Now, default, StoredResult.Done(Slot.First, new byte[4])));
        return (before, Copies.BytesOf(tracker.Cut()));
    }
}
