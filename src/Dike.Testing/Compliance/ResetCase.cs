using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Compliance;

/// <summary>A replica is deleted and comes back, twice, beside one that stays. Its record numbers and slots start over each time.</summary>
internal static class ResetCase
{
    public static async Task RunAsync(LogBench bench)
    {
        WritingReplica moved = new(new GroupId(1)), staying = new(new GroupId(2));
        Func<LogRecord[]>[] steps =
        [
            () => [staying.Adopt([1]), moved.Adopt([2]), moved.Decide(), moved.TakeSnapshot(moved.State.Decided), moved.Accept([3])],
            () => [moved.Reset(isDeleted: true), staying.Accept([4])],
            () => [moved.Reset(isDeleted: false), moved.Learn([5]), moved.Learn([6])],
            () => [moved.Reset(isDeleted: true), moved.Reset(isDeleted: false), moved.Learn([7])],
        ];
        SyncWatcher watcher = bench.Start();
        foreach ((int start, Func<LogRecord[]> step) in steps.Index())
        {
            await watcher.SyncedAsync(bench.Store.Append(step())).ConfigureAwait(false);
            CompareEntries(bench.Store, moved);
            bench.Crash();
            CheckpointCases.Compare([moved, staying], bench.Recover(), start);
            watcher = bench.Go();
            CompareEntries(bench.Store, moved);
        }
    }

    /// <summary>Reads past the end of the log, where the deleted replica had entries.</summary>
    private static void CompareEntries(ILogStore store, WritingReplica replica)
    {
        RecoveredState state = replica.State;
        IReadOnlyList<EntryBatch> found = state.Log.IsEmpty ? [] : store.Read(replica.Group, state.Log[0].First, state.Last);
        Finding.UnlessEqual(state.Log.Select(LogWrites.Describe), found.Select(LogWrites.Describe), $"batches of group {replica.Group}");
        Finding.Unless(
            state.Last.Value >= 3 || store.Read(replica.Group, new Slot(3), new Slot(4)).Count == 0,
            $"group {replica.Group} still has entries from before its reset");
    }
}
