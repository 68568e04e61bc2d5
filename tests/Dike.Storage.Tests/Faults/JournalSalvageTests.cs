using Dike.Paxos;
using Dike.Storage.Files;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Faults;

/// <summary>A journal has lost blocks: a group comes out of that with all that it had, or without its vote; never with a part of it.</summary>
public sealed class JournalSalvageTests
{
    private const int Blocks = 8;
    private static readonly WriteAheadLogOptions Options = JournalOnFaultyDisk.Options with { SegmentBytes = Blocks * BlockFormat.BlockBytes, PreparesAtOnce = true };
    private static readonly GroupId Early = new(1);
    private static readonly GroupId Late = new(2);
    private static readonly GroupId Busy = new(3);
    private readonly WritingReplica[] _replicas = [new(Early), new(Late), new(Busy)];

    [Fact]
    public async Task Apply_AnyBlockIsLost_ItsGroupLearnsOrHasEverything()
    {
        List<LogRecord> script = Script();
        FaultyFileSystem whole = await WriteAsync(script);
        int[] outcomes = new int[2];
        for (int index = 0; index < script.Count; index++)
        {
            FaultyFileSystem disk = Lose(whole, index);
            JournalSalvage salvage = Salvage(disk)!;

            Assert.All(salvage.Learners, group => Assert.InRange(index, script.FindIndex(record => record.Group == group), script.FindLastIndex(record => record.Group == group)));
            AssertWholeOrLearner(disk, salvage.Learners);
            Assert.True(disk.Exists(salvage.KeptAs));
            outcomes[salvage.Learners.IsEmpty ? 0 : 1]++;
        }

        Assert.All(outcomes, static count => Assert.True(count > 3, $"{count} cases"));
        Tried.Damages(script.Count);
    }

    /// <summary>The older entry is still there, and fits the checkpoint's slots as well.</summary>
    [Fact]
    public async Task Apply_TheRecordIsLostThatReplacedAnEntry_TheOlderOneDoesNotStandIn()
    {
        WritingReplica replica = _replicas[0];
        FaultyFileSystem disk = Lose(await WriteAsync([replica.Adopt([1]), replica.Adopt([2]), replica.Checkpoint(withLog: false)]), 1);

        Assert.Equal<GroupId>([Early], Salvage(disk)!.Learners);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task Examine_TheReplicaHasEnteredAnotherConfiguration_LearnsInThatOrNotAtAll(int lost, bool isKnown)
    {
        var next = new ConfigurationId(5);
        LogRecord[] script = [LogWrites.Promise(1, 1), LogWrites.Configuration(1, 2), new(Early, new PromiseWrite(3, next, LogWrites.Ballot))];
        FaultyFileSystem disk = Lose(await WriteAsync(isKnown ? script : script[..2]), lost);

        Assert.Equal(isKnown, Salvage(disk) is not null);
        if (isKnown)
        {
            RecoveredState state = StatesOf(disk)[Early];
            Assert.Equal((next, false, Ballot.None, new ReplicaId(4)), (state.Configuration, state.IsVoter, state.Promised, state.Self));
        }
    }

    [Fact]
    public async Task Examine_TheBlockIsInTheLastSegmentOfAKilledProcess_GivesUpAndChangesNothing()
    {
        List<LogRecord> script = Script();
        FaultyFileSystem disk = Lose(await WriteAsync(script, isKilled: true), script.Count - 2);
        IReadOnlyDictionary<string, string> before = disk.Fingerprint();

        Assert.Null(Salvage(disk));
        Assert.Equal(before, disk.Fingerprint());
    }

    /// <summary>The mark of the stop is gone, too: only the index says that there was more.</summary>
    [Fact]
    public async Task Recover_TheEndOfAStoppedJournalIsLost_IsNoTornTail()
    {
        List<LogRecord> script = Script();
        FaultyFileSystem disk = Lose(Lose(await WriteAsync(script), script.Count - 1), script.Count);

        Assert.Equal<GroupId>([script[^1].Group], Salvage(disk)!.Learners);
    }

    /// <summary>The torn batch did not fit in the first segment, where the next run goes on; then the block is lost that has its number now.</summary>
    [Fact]
    public async Task Recover_ABatchThatWasCutHasTheNumberOfALostBlock_DoesNotStandInForTheNextRun()
    {
        FaultyFileSystem disk = await WriteAsync([LogWrites.Promise(2, 1), LogWrites.Accept(1, 1, new byte[6 * BlockFormat.PayloadBytes])], isKilled: true);
        byte[] torn = [.. disk.BytesOf(JournalOnFaultyDisk.SegmentPath(2))];
        torn[(2 * BlockFormat.BlockBytes) - 1] ^= 1;
        disk.Damage(JournalOnFaultyDisk.SegmentPath(2), torn);
        await using (JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options))
        {
            await journal.AppendAsync(new LogRecord(Late, new PromiseWrite(1, ConfigurationId.First, LogWrites.Ballot)));
        }

        disk = Lose(disk, 1);

        Assert.NotNull(Salvage(disk));
        Assert.DoesNotContain(JournalOnFaultyDisk.Recover(disk), static record => record.Group == Early);
        Assert.False(StatesOf(disk)[Late] is { IsVoter: true, Promised.Number: 1 });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Apply_CrashAtEveryOperation_IsDoneOrCanBeDoneAgain(bool keepsNames)
    {
        FaultyFileSystem damaged = Lose(await WriteAsync(Script()), 1);
        int points = 0;
        for (; ; points++)
        {
            FaultyFileSystem disk = damaged.AfterCrash();
            int left = points;
            disk.Plan(_ => left-- == 0, FaultKind.Crash, tear: static (_, written) => written, keepsNames);
            if (Record.Exception(() => Salvage(disk)) is not IOException)
            {
                break;
            }

            FaultyFileSystem next = disk.AfterCrash();
            if (Record.Exception(() => JournalOnFaultyDisk.Recover(next)) is LogDamagedException)
            {
                Assert.NotNull(Salvage(next));
            }

            AssertWholeOrLearner(next, [Early]);
        }

        Assert.InRange(points, 10, 100);
        Tried.CrashPoints(points);
    }

    /// <summary>One group writes at first, one at last, and one all the time, with a checkpoint halfway. One batch of one block for each record.</summary>
    private List<LogRecord> Script()
    {
        (WritingReplica early, WritingReplica late, WritingReplica busy) = (_replicas[0], _replicas[1], _replicas[2]);
        List<LogRecord> script = [early.Adopt([1]), early.Accept([2]), early.Decide(), busy.Adopt([3])];
        for (byte step = 0; step < 12; step++)
        {
            script.AddRange(step == 6 ? [busy.Decide(), busy.TakeSnapshot(busy.State.Decided), busy.Checkpoint(withLog: false)] : [busy.Accept([step])]);
        }

        return [.. script, late.Adopt([4]), busy.Accept([5]), late.Accept([6]), late.Accept([7]), late.Decide()];
    }

    private void AssertWholeOrLearner(FaultyFileSystem disk, IEnumerable<GroupId> learners)
    {
        Dictionary<GroupId, RecoveredState> states = StatesOf(disk);
        foreach (WritingReplica replica in _replicas)
        {
            RecoveredState found = states[replica.Group];
            RecoveredState expected = learners.Contains(replica.Group)
                ? RecoveredState.Empty with { IsVoter = false, Snapshot = replica.State.Snapshot, Decided = replica.State.Snapshot?.Slot ?? Slot.None }
                : replica.State;
            Assert.Equal(WritingReplica.Describe(replica.Group, expected), WritingReplica.Describe(replica.Group, found));
        }
    }

    private static Dictionary<GroupId, RecoveredState> StatesOf(FaultyFileSystem disk) =>
        JournalOnFaultyDisk.Recover(disk).GroupBy(static record => record.Group).ToDictionary(static group => group.Key, static group => LogReplay.Replay(RecoveredState.Empty, group.Select(static record => record.Write)));

    private static async Task<FaultyFileSystem> WriteAsync(IEnumerable<LogRecord> script, bool isKilled = false)
    {
        var disk = new FaultyFileSystem();
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options);
        foreach (LogRecord record in script)
        {
            await journal.AppendAsync(record);
        }

        if (isKilled)
        {
            journal.Kill();
        }

        return disk;
    }

    /// <summary>A copy of the disk without the block of a record. The first block of all opens the journal.</summary>
    private static FaultyFileSystem Lose(FaultyFileSystem whole, int record)
    {
        FaultyFileSystem disk = whole.AfterCrash();
        (int segment, int block) = Math.DivRem(record + 1, Blocks - 1);
        string path = JournalOnFaultyDisk.SegmentPath(segment + 1);
        byte[] bytes = [.. disk.BytesOf(path)];
        bytes.AsSpan((block + 1) * BlockFormat.BlockBytes, BlockFormat.BlockBytes).Clear();
        disk.Damage(path, bytes);
        return disk;
    }

    private static JournalSalvage? Salvage(FaultyFileSystem disk)
    {
        using DataDirectory directory = DataDirectory.Open(JournalOnFaultyDisk.Place, disk);
        JournalFiles files = JournalFiles.Open(directory, JournalOnFaultyDisk.Identity, Options.SegmentBytes);
        LogDamagedException damage = Assert.Throws<LogDamagedException>(() => JournalRecovery.Run(files, static _ => { }));
        JournalSalvage? salvage = JournalSalvage.Examine(files, damage.Path, static (_, _) => true);
        salvage?.Apply();
        return salvage;
    }
}
