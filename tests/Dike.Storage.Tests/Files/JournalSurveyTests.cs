using Dike.Storage.Files;

namespace Dike.Storage.Tests.Files;

/// <summary>A survey tells what is there, judges as recovery does, and leaves the directory as it was.</summary>
public sealed class JournalSurveyTests
{
    /// <summary>The first record of more than a block: its batch starts at the second block of the second segment.</summary>
    private const int LargeRecordAt = BlockFormat.BlockBytes;

    [Fact]
    public async Task Run_StoppedNode_TellsWhatIsThere()
    {
        using SurveyedDirectory place = await SurveyedDirectory.WriteAsync();

        DirectorySurvey survey = place.Survey(new SurveyOptions { Group = 7, Segment = 1, ReadsSnapshots = true });

        Assert.True(survey.IsClean, string.Join('\n', survey.Damages));
        Assert.Equal(("node-1", "00000000000000ab", false), (survey.Node, survey.Incarnation, survey.IsInUse));
        Assert.Equal([new DocumentSurvey("journal", 64), new DocumentSurvey("notes", 10), new DocumentSurvey("store", 8)], survey.Documents);
        GroupSurvey group = Assert.Single(survey.Groups);
        Assert.Equal(["accept 2", "decided 1", "promise 1", "snapshot 1", "sync 1"], group.Records.Select(kind => $"{kind.Key} {kind.Value}"));
        Assert.Equal((4L, 6L, 3L, 3L), (group.FirstSlot, group.LastSlot, group.Decided, group.SnapshotSlot));
        Assert.Equal(("2.1.1", "2.1.1", 1u), (group.Promised, group.Accepted, group.Configuration));
        SnapshotSurvey snapshot = Assert.Single(survey.Snapshots);
        Assert.Equal((7, 3L, 9_000L, true, "node-1"), (snapshot.Group, snapshot.Slot, snapshot.Bytes, snapshot.IsNeeded, Assert.Single(snapshot.Members).Node));
        Assert.Equal(SurveyedDirectory.Writes.Count, survey.End!.Records);
        Assert.Equal(0, survey.End.CutBlocks);
    }

    [Fact]
    public async Task Run_StoppedNode_NumbersSegmentsRecordsAndBatchesWithoutGaps()
    {
        using SurveyedDirectory place = await SurveyedDirectory.WriteAsync();

        DirectorySurvey survey = place.Survey(new SurveyOptions { Group = 7, Segment = null });
        DirectorySurvey first = place.Survey(new SurveyOptions { Group = 7, Segment = 1 });

        SegmentSurvey[] used = [.. survey.Segments.Where(segment => segment.UsedBlocks > 0)];
        Assert.True(used.Length >= 3, $"{used.Length} segments");
        Assert.Equal(1, used[0].FirstLsn);
        Assert.All(used.Zip(used.Skip(1)), pair => Assert.Equal(pair.First.LastLsn + 1, pair.Second.FirstLsn));
        Assert.All(used, segment => Assert.Equal(segment.UsedBlocks, segment.LastLsn - segment.FirstLsn + 1));
        Assert.Equal(survey.End!.NextLsn - 1, used[^1].LastLsn);
        Assert.Equal(Enumerable.Range(1, SurveyedDirectory.Writes.Count).Select(position => (long)position), survey.Records.Select(record => record.Position));
        Assert.Equal(["promise", "sync", "accept", "decided", "snapshot", "accept"], survey.Records.Select(record => record.Kind));
        Assert.Equal((2L, 3L, "2.1.1"), (survey.Records[2].First, survey.Records[2].Last, survey.Records[2].Ballot));
        Assert.Equal(survey.Records.Where(record => record.Segment == 1), first.Records);
        Assert.Equal(["opened", "records", "records"], first.Batches.Select(batch => batch.Kind));
        Assert.Equal([4096L, 8192L, 12288L], first.Batches.Select(batch => batch.Offset));
    }

    [Fact]
    public async Task Run_MoreThanMayBeListed_KeepsTheLast()
    {
        using SurveyedDirectory place = await SurveyedDirectory.WriteAsync();

        DirectorySurvey survey = place.Survey(new SurveyOptions { Group = 7, MaxListed = 2 });

        Assert.Equal(SurveyedDirectory.Writes.Count, survey.RecordsFound);
        Assert.Equal([5L, 6L], survey.Records.Select(record => record.Position));
    }

    [Fact]
    public async Task Run_TornTail_IsCleanAndCutAsRecoveryCutsIt()
    {
        using SurveyedDirectory place = await SurveyedDirectory.WriteAsync(isKilled: true);
        JournalEnd whole = place.Survey().End!;
        SurveyedDirectory.Damage(whole.File, bytes => bytes[whole.Offset - 4000] ^= 1);

        DirectorySurvey survey = place.Survey();

        Assert.True(survey.IsClean);
        Assert.Equal((whole.File, whole.Offset - 4096, 1L), (survey.End!.File, survey.End.Offset, survey.End.CutBlocks));
        Assert.Equal(place.Recover(), survey.End.Records);
        Assert.Equal(SurveyedDirectory.Writes.Count - 1, survey.End.Records);
    }

    [Theory]
    [InlineData("block")]
    [InlineData("payload")]
    [InlineData("manifest")]
    [InlineData("segment missing")]
    [InlineData("other format")]
    public async Task Run_DamagedJournal_SaysWhatRecoverySays(string damage)
    {
        using SurveyedDirectory place = await SurveyedDirectory.WriteAsync();
        string path = Apply(damage, place);

        Damage found = Assert.Single(place.Survey().Damages);

        LogDamagedException refused = Assert.Throws<LogDamagedException>(() => place.Recover());
        Assert.Equal((refused.Message, refused.Path, refused.Offset, true), (found.Message, found.File, found.Offset, found.StopsStart));
        Assert.Equal(path, found.File);
        if (damage is "block" or "payload")
        {
            Assert.Equal((LargeRecordAt, 4L), (found.Offset, found.Lsn));
            Assert.Equal(new AffectedSlots(7, 2, 3), Assert.Single(found.Affected));
        }
    }

    /// <summary>A start goes on with it, if others can give back what is lost; and only if the log still needs that.</summary>
    [Theory]
    [InlineData(2, LargeRecordAt, 0, 0)]
    [InlineData(3, 2 * BlockFormat.BlockBytes, 4, 6)]
    public async Task Run_PayloadLost_IsDamageIfTheLogNeedsIt(int segment, int offset, long first, long last)
    {
        using SurveyedDirectory place = await SurveyedDirectory.WriteAsync();
        SurveyedDirectory.Damage(place.SegmentPath(segment), bytes => bytes[offset + BlockFormat.HeaderBytes + RecordHeader.Bytes + BatchLine.Bytes + 50] ^= 1);

        DirectorySurvey survey = place.Survey();

        Assert.Equal(SurveyedDirectory.Writes.Count, place.Recover());
        Assert.Equal(first > 0 ? [new AffectedSlots(7, first, last)] : [], survey.Damages.SelectMany(damage => damage.Affected));
        Assert.All(survey.Damages, damage => Assert.Equal((place.SegmentPath(segment), offset, true, false), (damage.File, damage.Offset, damage.IsRepairable, damage.StopsStart)));
    }

    [Fact]
    public async Task Run_DamagedSnapshotOrDocument_NamesIt()
    {
        using SurveyedDirectory place = await SurveyedDirectory.WriteAsync();
        SurveyedDirectory.Damage(place.SnapshotPath, bytes => bytes[5000] ^= 1);
        SurveyedDirectory.Damage(Path.Combine(place.Location, "notes.dike"), bytes => bytes[30] ^= 1);

        DirectorySurvey survey = place.Survey();

        Assert.Equal([Path.Combine(place.Location, "notes.dike"), place.SnapshotPath], survey.Damages.Select(found => found.File));
        Assert.Contains("block 1 of 3", survey.Damages[1].Message, StringComparison.Ordinal);
        Assert.Null(survey.Documents.Single(document => document.Name == "notes").Bytes);
        Assert.Single(place.Survey(new SurveyOptions()).Damages);
    }

    /// <summary>An idle node writes it over and over, so anything may be in it.</summary>
    [Fact]
    public async Task Run_ProbeOfAnyContent_IsNeitherDocumentNorDamage()
    {
        using SurveyedDirectory place = await SurveyedDirectory.WriteAsync();
        DirectorySurvey before = place.Survey();
        await File.WriteAllBytesAsync(Path.Combine(place.Location, ProbeFile.Name), [1, 2, 3], TestContext.Current.CancellationToken);

        DirectorySurvey survey = place.Survey();

        Assert.True(survey.IsClean);
        Assert.Equal(before.Documents, survey.Documents);
    }

    [Fact]
    public async Task Run_SnapshotMissing_IsDamageOfItsGroup()
    {
        using SurveyedDirectory place = await SurveyedDirectory.WriteAsync();
        File.Delete(place.SnapshotPath);

        Damage found = Assert.Single(place.Survey().Damages);

        Assert.Contains("group 7 starts behind the snapshot of slot 3", found.Message, StringComparison.Ordinal);
        Assert.Equal(place.SnapshotPath, found.File);
    }

    [Fact]
    public void Run_EmptyDirectory_FindsNothing()
    {
        using var place = new TemporaryDirectory();
        using DataDirectory directory = DataDirectory.OpenToRead(place.Location, new ReadOnlyFileSystem(_ => { }), keepsOut: true, out bool isInUse);

        DirectorySurvey survey = JournalSurvey.Run(directory, null, new SurveyOptions());

        Assert.Equal((true, false, null, null), (survey.IsClean, isInUse, survey.JournalId, survey.End));
        Assert.Empty(survey.Documents);
        Assert.Empty(Directory.EnumerateFileSystemEntries(place.Location));
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("block")]
    [InlineData("manifest missing")]
    [InlineData("half written")]
    [InlineData("lock missing")]
    public async Task Run_AnyDirectory_ChangesNothing(string damage)
    {
        using SurveyedDirectory place = await SurveyedDirectory.WriteAsync(isKilled: true);
        Apply(damage, place);
        IReadOnlyList<string> before = place.Fingerprint();

        place.Survey();

        Assert.Equal(before, place.Fingerprint());
    }

    [Fact]
    public async Task OpenToRead_NodeRuns_SaysSoAndKeepsOnlyNewOnesOut()
    {
        using SurveyedDirectory place = await SurveyedDirectory.WriteAsync();
        using (DataDirectory.Open(place.Location))
        {
            Assert.True(place.Survey().IsInUse);
        }

        using (DataDirectory.OpenToRead(place.Location, new ReadOnlyFileSystem(_ => { }), keepsOut: true, out _))
        {
            Assert.False(place.Survey().IsInUse);
            Assert.Throws<IOException>(() => DataDirectory.Open(place.Location));
        }

        using (DataDirectory.OpenToRead(place.Location, new ReadOnlyFileSystem(_ => { }), keepsOut: false, out _))
        {
            DataDirectory.Open(place.Location).Dispose();
        }
    }

    /// <returns>The file that is to be named.</returns>
    private static string Apply(string damage, SurveyedDirectory place)
    {
        string manifest = Path.Combine(place.Location, "journal.dike");
        switch (damage)
        {
            case "block":
                SurveyedDirectory.Damage(place.SegmentPath(2), bytes => bytes[LargeRecordAt + BlockFormat.HeaderBytes + RecordHeader.Bytes + 5] ^= 1);
                return place.SegmentPath(2);
            case "payload":
                SurveyedDirectory.Damage(place.SegmentPath(2), bytes =>
                {
                    Span<byte> block = bytes.AsSpan(LargeRecordAt, BlockFormat.BlockBytes);
                    Assert.True(BlockFormat.TryReadHeader(block, out BlockHeader header));
                    block[3000] ^= 1;
                    BlockFormat.WriteHeader(block, header);
                });
                return place.SegmentPath(2);
            case "manifest":
                SurveyedDirectory.Damage(manifest, bytes => bytes[30] ^= 1);
                return manifest;
            case "manifest missing":
                File.Delete(manifest);
                return manifest;
            case "segment missing":
                File.Delete(place.SegmentPath(2));
                return place.SegmentPath(2);
            case "other format":
                SurveyedDirectory.Damage(place.SegmentPath(1), bytes => bytes[8] = 99);
                return place.SegmentPath(1);
            case "half written":
                File.WriteAllBytes(place.SnapshotPath + ".new", [1]);
                File.WriteAllBytes(place.SegmentPath(9) + ".new", [1]);
                return place.Location;
            case "lock missing":
                File.Delete(Path.Combine(place.Location, "lock"));
                return place.Location;
            default:
                return place.Location;
        }
    }
}
