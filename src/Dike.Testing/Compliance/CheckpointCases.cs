using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Compliance;

/// <summary>
/// Groups that write for long, take snapshots, and put checkpoints behind their records, while the store is stopped and crashed now and then: after every start, what is left must say what all
/// records said. One group rests after its first entry, so that its record is the oldest for good.
/// </summary>
internal static class CheckpointCases
{
    private const int Groups = 5;
    private const int Starts = 8;
    private const int StepsPerStart = 120;
    private const int MostPayloadBytes = 3000;

    public static Task RunAsync(LogBench bench) => RunAsync(bench, static (_, _) => { });

    /// <summary>Each log is read back whole, and from its second batch to the last but one: entries of this start and of earlier ones, moved by checkpoints or written over.</summary>
    public static Task ReadAsync(LogBench bench) => RunAsync(bench, static (store, replicas) =>
    {
        foreach (WritingReplica replica in replicas)
        {
            EntryBatch[] log = [.. replica.State.Log];
            foreach (EntryBatch[] part in new[] { log, [.. log.Skip(1).SkipLast(1)] }.Where(static part => part.Length > 0))
            {
                Finding.UnlessEqual(part.Select(LogWrites.Describe), store.Read(replica.Group, part[0].First, part[^1].Last).Select(LogWrites.Describe), $"batches of group {replica.Group}");
            }

            Finding.Unless(store.Read(replica.Group, replica.State.Last + 1, replica.State.Last + 2).Count == 0, $"group {replica.Group} has entries behind the end of its log");
        }
    });

    private static async Task RunAsync(LogBench bench, Action<ILogStore, WritingReplica[]> afterSync)
    {
        WritingReplica[] replicas = [.. Enumerable.Range(0, Groups).Select(group => new WritingReplica(new GroupId(group)))];
        var random = new DeterministicRandom(seed: 17, stream: 0);
        bench.Recover();
        for (int start = 0; start < Starts; start++)
        {
            SyncWatcher watcher = bench.Go();
            LogPosition last = start == 0 ? bench.Store.Append([.. replicas.Select(replica => replica.Adopt(LogWrites.Payload(10, replica.Group.Value)))]) : default;
            for (int step = 0; step < StepsPerStart; step++)
            {
                last = bench.Store.Append([.. Next(replicas[1 + random.Next(Groups - 1)], random)]);
                LogRecord[] asked = [.. bench.Store.TakeCheckpointRequests().Select(group => replicas[group.Value].Checkpoint(withLog: true))];
                last = asked.Length == 0 ? last : bench.Store.Append(asked);
            }

            await watcher.SyncedAsync(last).ConfigureAwait(false);
            afterSync(bench.Store, replicas);
            await EndAsync(bench, isPlanned: start % 2 == 0).ConfigureAwait(false);
            Compare(replicas, bench.Recover(), start);
        }
    }

    private static Task EndAsync(LogBench bench, bool isPlanned)
    {
        if (isPlanned)
        {
            return bench.StopAsync();
        }

        bench.Crash();
        return Task.CompletedTask;
    }

    public static void Compare(WritingReplica[] replicas, List<LogRecord> recovered, int start)
    {
        ILookup<GroupId, LogRecord> groups = recovered.ToLookup(record => record.Group);
        Finding.UnlessEqual(
            replicas.Select(replica => WritingReplica.Describe(replica.Group, replica.State)),
            replicas.Select(replica => WritingReplica.Read(replica.Group, groups[replica.Group])),
            $"groups after start {start + 1}");
    }

    private static IEnumerable<LogRecord> Next(WritingReplica replica, DeterministicRandom random)
    {
        RecoveredState state = replica.State;
        int choice = random.Next(20);
        if (choice == 0)
        {
            return [replica.Adopt(Payload(random))];
        }

        if (choice == 1)
        {
            return [replica.Checkpoint(withLog: true)];
        }

        if (choice < 4 && state.Decided > (state.Snapshot?.Slot ?? Slot.None))
        {
            return [replica.TakeSnapshot(state.Decided), replica.Checkpoint(withLog: false)];
        }

        return choice < 8 && state.Last > state.Decided ? [replica.Decide()] : [replica.Accept(Payload(random))];
    }

    private static byte[] Payload(DeterministicRandom random) => LogWrites.Payload(random.Next(MostPayloadBytes), random.Next(1000));
}
