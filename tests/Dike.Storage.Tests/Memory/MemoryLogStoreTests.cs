using Dike.Testing;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Memory;

public sealed class MemoryLogStoreTests
{
    private MemoryLogStore? _store;

    public static TheoryData<string> Cases => [.. LogStoreCompliance.Cases.Select(one => one.Name)];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Cases))]
    public Task Memory_Case_KeepsThePromise(string name) => LogStoreCompliance.Cases.Single(one => one.Name == name).RunAsync(Open);

    [Fact]
    public Task Memory_FailedWrite_KeepsThePromise() => LogStoreCompliance.FailedWrite(() => _store!.FailNextWrite(new IOException("disk gone"))).RunAsync(Open);

    [Fact]
    public async Task HoldSyncs_Crash_DropsExactlyTheUnsynced()
    {
        await using MemoryLogStore store = new();
        SyncWatcher watcher = Start(store);
        await watcher.SyncedAsync(store.Append([LogWrites.Promise(1, 1)]));
        store.HoldSyncs();
        LogPosition held = store.Append([LogWrites.Promise(1, 2)]);
        Assert.Equal(1, store.UnsyncedRecords);
        Assert.True(store.SyncedUpTo.CompareTo(held) < 0);

        await using MemoryLogStore restarted = store.Crash();
        LogWrites.AssertEqual([LogWrites.Promise(1, 1)], LogWrites.Recover(restarted));
    }

    [Fact]
    public async Task ReleaseSyncs_Held_ReportsThem()
    {
        await using MemoryLogStore store = new();
        SyncWatcher watcher = Start(store);
        store.HoldSyncs();
        LogPosition held = store.Append([LogWrites.Promise(1, 1), LogWrites.Promise(1, 2)]);
        Assert.Empty(watcher.Reports);
        store.ReleaseSyncs();
        await watcher.SyncedAsync(held);
        Assert.Equal(0, store.UnsyncedRecords);
    }

    [Fact]
    public async Task FailNextWrite_Append_ReportsOnceAndTakesNothingMore()
    {
        await using MemoryLogStore store = new();
        SyncWatcher watcher = Start(store);
        await watcher.SyncedAsync(store.Append([LogWrites.Promise(1, 1)]));
        IOException error = new("disk gone");
        store.FailNextWrite(error);
        store.Append([LogWrites.Promise(1, 2)]);
        Assert.Same(error, await watcher.FailedAsync());
        IOException thrown = Assert.Throws<IOException>(() => store.Append([LogWrites.Promise(1, 3)]));
        Assert.Contains("disk gone", thrown.Message, StringComparison.Ordinal);
        await using MemoryLogStore restarted = store.Crash();
        LogWrites.AssertEqual([LogWrites.Promise(1, 1)], LogWrites.Recover(restarted));
        Assert.Equal(1, watcher.Failures);
    }

    private static SyncWatcher Start(MemoryLogStore store)
    {
        LogWrites.Recover(store);
        SyncWatcher watcher = new();
        store.Start(watcher.OnSynced, watcher.OnFailed);
        return watcher;
    }

    private MemoryLogStore Open() => _store = _store is null ? new MemoryLogStore() : _store.Crash();
}
