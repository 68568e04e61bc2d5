using Dike.Storage;
using Dike.Testing.Compliance;
using Dike.Testing.Simulation;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Simulation;

/// <summary>The simulated disk with the production journal behind it: what it reads back is held against what was written, whatever a crash did.</summary>
public sealed class SimulatedJournalTests : IAsyncDisposable
{
    private readonly EventLoop _time = LoopTime.NewLoop();
    private readonly DeterministicRandom _random = new(3, 1);
    private readonly SimulatedStore _store;
    private readonly List<FaultKind> _hits = [];
    private readonly List<Exception> _failures = [];
    private int _written;

    public SimulatedJournalTests()
    {
        _store = new SimulatedStore(_time, _random, new SimulatedJournal("n0", _random));
        _store.Disk.Hit = _hits.Add;
        Restart();
    }

    [Fact]
    public void Crash_NothingIsUnsynced_AllIsReadBackFromTheFiles()
    {
        Append(3);
        Pass();

        Assert.Equal(0, _store.Crash(losesAll: false));

        Assert.Equal(3, Restart());
    }

    [Fact]
    public void Crash_WhileABatchIsWritten_AllOfItIsThereOrNothing()
    {
        var kept = new SortedSet<int>();
        for (int round = 0; round < 60; round++)
        {
            Append(2);
            Pass();
            Append(5);
            int lost = _store.Crash(losesAll: false);
            kept.Add(5 - lost);

            Restart();
        }

        Assert.Equal([0, 5], kept);
    }

    [Fact]
    public void Crash_Torn_NothingOfTheBatchIsReadBack()
    {
        Append(2);
        Pass();
        Append(5);
        _store.SpoiledBy = FaultKind.TornWrite;

        Assert.Equal(5, _store.Crash(losesAll: false));

        Assert.Equal(2, Restart());
    }

    /// <summary>The production recovery refuses the journal, or says which entries are gone; all else is read back as it was written.</summary>
    [Fact]
    public void Recover_BitOfASyncedBlockChanged_RefusesOrLosesThatEntry()
    {
        var refusals = new List<bool>();
        for (int round = 0; round < 40; round++)
        {
            Write(5);
            Assert.True(_store.Damage(FaultKind.BitRot));
            _store.Crash(losesAll: true);
            Assert.Equal(round, _hits.Count);

            refusals.Add(Refuses());

            Assert.Equal(FaultKind.BitRot, _hits[round]);
            _store.Wipe();
            Restart();
        }

        Assert.Equal([false, true], refusals.Distinct().Order());
    }

    [Fact]
    public void Recover_WriteLandedOnOthers_IsNoticedByTheProductionRecovery()
    {
        for (int round = 0; round < 60; round++)
        {
            Write(3);
            Assert.True(_store.Damage(FaultKind.MisdirectedWrite));
            Append(1 + (round % 12));
            Pass();
            Write(round % 2);
            _store.Crash(losesAll: true);

            Refuses();

            _store.Wipe();
            Assert.Equal(0, Restart());
        }

        Assert.Equal(60, _hits.Count(hit => hit == FaultKind.MisdirectedWrite));
    }

    [Fact]
    public void Recover_DamagedFileWasGivenUpBefore_ThereWasNoDamage()
    {
        Write(5);
        Assert.True(_store.Damage(FaultKind.BitRot));
        WriteWithCheckpoints(400);
        _store.Crash(losesAll: true);

        Restart();

        Assert.Null(_store.DamagedBy);
        Assert.Empty(_hits);
    }

    [Fact]
    public void Append_DiskIsFull_SaysSoGoesOnAndEndsWithTheShortage()
    {
        _store.Disk.IsFull = true;
        while (_store.Shortage is null)
        {
            Write(1);
        }

        Write(5);
        Assert.Empty(_failures);
        Assert.Contains(FaultKind.FullDisk, _hits);

        _store.Disk.IsFull = false;
        _time.Run(_time.Microseconds + 1_100_000, static () => false);

        Assert.Null(_store.Shortage);
    }

    [Fact]
    public void Append_FullToTheLastBlock_FailsAndNoProcessStartsBeforeThereIsSpace()
    {
        _store.Disk.IsFull = true;
        int synced = -1;
        while (_failures.Count == 0)
        {
            Write(1);
            synced++;
        }

        Assert.Throws<IOException>(() => Append(1));
        _store.Crash(losesAll: false);
        Assert.ThrowsAny<IOException>(() => Restart());
        _store.Crash(losesAll: false);
        _store.Disk.IsFull = false;

        Assert.Equal(synced, Restart());
    }

    [Fact]
    public void Append_AnyCallToTheDiskFails_NothingThatWasSyncedIsLost()
    {
        for (int call = 1; call <= 40; call++)
        {
            _store.Disk.FailsAt = call;
            for (int round = 0; round < 100 && _failures.Count == 0; round++)
            {
                WriteWithCheckpoints(1);
            }

            _failures.Clear();
            _store.Crash(losesAll: false);

            // What must come back is held against what comes back by the store itself.
            Restart();
            Assert.Equal(call, _hits.Count(hit => hit == FaultKind.DiskError));
        }
    }

    [Fact]
    public void Recover_AnyCallToTheDiskFails_TheNextProcessFindsEverything()
    {
        Write(10);
        _store.Crash(losesAll: true);
        int failed = 0;
        for (int call = 1; call <= 20; call++)
        {
            _store.Disk.FailsAt = call;
            try
            {
                Restart();
            }
            catch (IOException)
            {
                failed++;
            }

            _store.Disk.FailsAt = 0;
            _store.Crash(losesAll: true);
            Assert.Equal(10, Restart());
            _store.Crash(losesAll: true);
        }

        Assert.InRange(failed, 10, 20);
    }

    [Fact]
    public void Append_ForLong_OldBlocksAreGivenUpWhenNobodyNeedsThem()
    {
        WriteWithCheckpoints(400);

        Assert.NotEqual(0, _store.GivenUp);
        _store.Crash(losesAll: true);
        Assert.InRange(Restart(), 1, 300);
    }

    [Fact]
    public void Flush_ThenStarted_NothingIsLost()
    {
        Append(4);
        Assert.True(_store.TryFlush());

        Assert.Equal(4, Restart());
    }

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    /// <summary>Reads a damaged journal back. Returns false if it says which entries are gone.</summary>
    private bool Refuses()
    {
        int lost = 0;
        try
        {
            _store.Recover(record => lost += record.Damage is null ? 0 : 1);
        }
        catch (LogDamagedException error)
        {
            Assert.DoesNotContain("simulated journal", error.Message, StringComparison.Ordinal);
            return true;
        }

        Assert.NotEqual(0, lost);
        return false;
    }

    private void Append(int count) => _store.Append([.. Enumerable.Range(0, count).Select(_ => LogWrites.Accept(1, ++_written, LogWrites.Payload(700, _written)))]);

    /// <summary>So many batches, each synced.</summary>
    private void Write(int batches)
    {
        for (int batch = 0; batch < batches; batch++)
        {
            Append(1);
            Pass();
        }
    }

    /// <summary>The same, and the groups give the journal the checkpoints that it asks for.</summary>
    private void WriteWithCheckpoints(int batches)
    {
        for (int batch = 0; batch < batches; batch++)
        {
            Append(1);
            foreach (GroupId group in _store.TakeCheckpointRequests())
            {
                _store.Append([LogWrites.Checkpoint(group.Value, ++_written, LogWrites.Payload(10, 1))]);
            }

            Pass();
        }
    }

    private void Pass() => _time.Run(_time.Microseconds + 10_000, static () => false);

    /// <summary>The next process. Returns how many records it found.</summary>
    private int Restart()
    {
        int found = 0;
        _store.Recover(_ => found++);
        _store.Harden();
        _store.Start(static _ => { }, _failures.Add);
        return found;
    }
}
