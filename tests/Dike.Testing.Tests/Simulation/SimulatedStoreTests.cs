using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Simulation;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Simulation;

/// <summary>The simulated disk: what it keeps, what it forgets, and that it says so.</summary>
public sealed class SimulatedStoreTests : IAsyncDisposable
{
    private readonly EventLoop _time = LoopTime.NewLoop();
    private readonly SimulatedStore _store;
    private readonly List<long> _synced = [];
    private readonly List<Exception> _failures = [];
    private long _written;

    public SimulatedStoreTests()
    {
        _store = new SimulatedStore(_time, new DeterministicRandom(1, 1));
        _store.Start(position => _synced.Add(position.Value), _failures.Add);
    }

    [Fact]
    public void Append_TimePasses_SyncedInOrderAndReported()
    {
        Append(2);
        Append(1);
        Assert.Empty(_synced);

        Pass();

        Assert.Equal([1, 2], _synced);
        Assert.Equal(2, _store.SyncedUpTo.Value);
    }

    [Fact]
    public void Crash_NothingIsUnsynced_LosesNothing()
    {
        Append(3);
        Pass();

        Assert.Equal(0, _store.Crash(losesAll: true));
        Assert.Equal([1, 2, 3], Recovered());
    }

    [Fact]
    public void Crash_LosesAll_KeepsWhatWasReportedAsSyncedAndNothingElse()
    {
        Append(2);
        Pass();
        Append(2);

        Assert.Equal(2, _store.Crash(losesAll: true));
        Assert.Equal([1, 2], Recovered());
        Pass();
        Assert.Equal([1], _synced);
    }

    [Fact]
    public void Crash_TornWrite_LosesAnEndOfTheLastAppendAndNothingBefore()
    {
        var losses = new SortedSet<int>();
        for (ulong seed = 1; seed <= 40; seed++)
        {
            SimulatedStore store = Unsynced(seed, 2, 3);
            store.SpoiledBy = FaultKind.TornWrite;

            int lost = store.Crash(losesAll: true);

            losses.Add(lost);
            Assert.Equal(Enumerable.Range(1, 5 - lost).Select(number => (long)number), Recovered(store));
            Assert.Null(store.SpoiledBy);
        }

        Assert.Equal([1, 2, 3], losses);
    }

    [Fact]
    public void Crash_LostWrites_LosesAnySubsetAndGivesBackNothingBehindTheFirstHole()
    {
        var losses = new SortedSet<int>();
        int stranded = 0;
        for (ulong seed = 1; seed <= 200; seed++)
        {
            SimulatedStore store = Unsynced(seed, 2, 1, 3);
            store.SpoiledBy = FaultKind.LostWrites;

            int lost = store.Crash(losesAll: false);

            losses.Add(lost);
            stranded += store.Stranded;
            Assert.Equal(Enumerable.Range(1, 6 - lost).Select(number => (long)number), Recovered(store));
            Assert.True(store.Stranded < lost, $"seed {seed}: {store.Stranded} of {lost} lost records were on the disk");
        }

        Assert.Equal([1, 2, 3, 4, 5, 6], losses);
        Assert.InRange(stranded, 50, 600);
    }

    [Fact]
    public void Crash_AgainBeforeAnythingWasSynced_MayLoseMoreOfIt()
    {
        bool lostMore = false;
        for (ulong seed = 1; seed <= 20; seed++)
        {
            SimulatedStore store = Unsynced(seed, 3, 3);
            store.Crash(losesAll: false);
            int before = store.Count;

            lostMore |= store.Crash(losesAll: false) > 0;

            Assert.InRange(store.Count, 0, before);
        }

        Assert.True(lostMore);
    }

    [Fact]
    public void Harden_WhatSurvivedACrash_IsLostByNoOther()
    {
        var durable = new List<long>();
        SimulatedStore store = Unsynced(3, 3, 3);
        store.Durable = record => durable.Add(record.Write.Number);
        store.Crash(losesAll: false);
        Assert.Empty(durable);

        store.Harden();

        Assert.Equal(Recovered(store), durable);
        Assert.Equal(0, store.Crash(losesAll: true));
        Assert.Equal(durable, Recovered(store));
    }

    [Fact]
    public void Crash_LostWrites_LosesOneAtLeast()
    {
        Append(3);
        _store.SpoiledBy = FaultKind.LostWrites;

        int lost = _store.Crash(losesAll: false);

        Assert.InRange(lost, 1, 3);
        Assert.Equal(Enumerable.Range(1, 3 - lost).Select(number => (long)number), Recovered());
    }

    [Fact]
    public void Crash_StoreThatLies_LosesSyncedRecords()
    {
        Append(3);
        Pass();
        _store.LiesAbout = 2;

        Assert.Equal(2, _store.Crash(losesAll: false));
        Assert.Equal([1], Recovered());
    }

    [Fact]
    public void Append_DiskIsFull_SaysSoTakesTheReserveAndThenThrows()
    {
        Assert.Null(_store.Shortage);
        _store.Disk.IsFull = true;

        Assert.NotNull(_store.Shortage);
        Append(FaultyDisk.Reserve);

        Assert.Throws<IOException>(() => Append(1));
        Assert.Equal(FaultyDisk.Reserve, _store.Count);
    }

    [Fact]
    public void Append_SecondCallFails_TheSyncIsReportedAsFailedAndNeverAsDone()
    {
        _store.Disk.FailsAt = 2;
        Append(1);
        Pass();

        Assert.Single(_failures);
        Assert.Empty(_synced);
    }

    [Fact]
    public void Recover_RecordIsDamaged_Throws()
    {
        Append(1);
        Pass();
        _store.Crash(losesAll: false);
        Assert.True(_store.Damage(FaultKind.BitRot));

        Assert.Throws<LogDamagedException>(Recovered);
    }

    [Fact]
    public void Flush_UnsyncedRecords_AllAreKept()
    {
        Append(2);

        Assert.True(_store.TryFlush());

        Assert.Equal([1, 2], Recovered());
    }

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    private void Append(int records)
    {
        LogRecord[] batch = new LogRecord[records];
        for (int index = 0; index < records; index++)
        {
            long number = _written + index + 1;
            batch[index] = Record(number);
        }

        _store.Append(batch);
        _written += records;
    }

    /// <summary>A store with some appends of so many records each, none of them synced.</summary>
    private static SimulatedStore Unsynced(ulong seed, params int[] appends)
    {
        var store = new SimulatedStore(LoopTime.NewLoop(), new DeterministicRandom(seed, 1));
        long number = 0;
        foreach (int records in appends)
        {
            store.Append([.. Enumerable.Range(0, records).Select(_ => Record(++number))]);
        }

        return store;
    }

    private static LogRecord Record(long number) => new(GroupId.Directory, new PromiseWrite(number, ConfigurationId.First, new Ballot(number, 1, new ReplicaId(1))));

    private void Pass() => _time.Run(_time.Microseconds + 1_000_000, () => false);

    private List<long> Recovered() => Recovered(_store);

    private static List<long> Recovered(SimulatedStore store)
    {
        List<long> numbers = [];
        store.Recover(record => numbers.Add(record.Write.Number));
        return numbers;
    }
}
