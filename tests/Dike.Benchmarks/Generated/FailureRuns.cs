using System.Diagnostics;
using Dike.Benchmarks.Figures;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Benchmarks.Generated;

/// <summary>
/// What a rejection costs a state of 10,000 objects under the node's own applier, with sessions and all: that of a guarded command, one that is undone, and one that is undone as late behind a snapshot as can be.
/// Beside them what the commands up to there cost, before the group's first undo and after it.
/// </summary>
internal sealed class FailureRuns
{
    private const int Accounts = 10_000;
    private const int BatchSlots = 64;
    private const long TooMuch = long.MaxValue / 2;

    private readonly MachineType<AccountSum> _type = new();
    private readonly List<AppliedCommand> _applied = [];
    private readonly GroupOutputs _outputs = new();
    private readonly AppliedLog _log;

    private FailureRuns()
    {
        _log = new AppliedLog(
            new GroupDescription(new GroupId(1), "sums", 0, [], new ReplicaId(1)),
            _type,
            default,
            founding: new(ConfigurationId.First, [new Member(new ReplicaId(1), 1, "node", 5)]),
            notes: new RunningHandler(hasClock: true));
        Time(nameof(AccountSum.Add), Enumerable.Range(0, Accounts).Select(account => (long)account), CallStatus.Done);
    }

    public static IEnumerable<Figure> Measure(GeneratedOptions options)
    {
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start).TotalSeconds < options.WarmSeconds;)
        {
            new FailureRuns().Run();
        }

        var runs = new RunSet("dike", Accounts);
        Enumerable.Range(0, options.Runs).ToList().ForEach(_ => runs.Add(new FailureRuns().Run()));
        return runs.Figures();
    }

    private OrderedDictionary<string, double> Run() => new()
    {
        ["guarded_ns"] = Time(nameof(AccountSum.Take), Enumerable.Repeat(TooMuch, Accounts), CallStatus.Rejected),
        ["applied_ns"] = UntilNextSnapshot(),
        ["undone_first_ms"] = Undo(1) / 1e6,
        ["applied_after_failure_ns"] = UntilNextSnapshot(),
        ["undone_late_ms"] = Undo(1) / 1e6,
        ["undone_ms"] = Undo(BatchSlots) / 1e6,
    };

    private double Undo(int times) => Time(nameof(AccountSum.TakeFirst), Enumerable.Repeat(TooMuch, times), CallStatus.Rejected);

    private double UntilNextSnapshot()
    {
        var snapshot = new SnapshotWriter(_log.Own, 1, "sums", 0, 1 << 20);
        _log.ReleaseLog();
        snapshot.Continue(int.MaxValue);
        return Time(nameof(AccountSum.Add), Enumerable.Repeat(1L, new GroupOptions().SnapshotEverySlots), CallStatus.Done);
    }

    /// <summary>The mean time of a command in nanoseconds. Its caller has all answers but those of the batch.</summary>
    private double Time(string command, IEnumerable<long> arguments, CallStatus expected)
    {
        uint tag = _type.Contract.Methods.Single(method => method.Name == command).Tag;
        (TimeSpan taken, long first) = (TimeSpan.Zero, _log.Applied.Value);
        foreach (long[] some in arguments.Chunk(BatchSlots))
        {
            ulong answered = (ulong)_log.Applied.Value;
            LogEntry[] entries = [.. some.Select((n, index) => new LogEntry(LogEntryKind.Command, 0, new CommandId(1, 1, answered + 1 + (ulong)index), answered, default, tag, "key", BitConverter.GetBytes(n)))];
            var batch = new EntryBatch(
                _log.Applied + 1, entries.Length, EntryKind.Commands, BatchCodec.Encode(new BatchHeader(1, 1, 0, long.MaxValue, 1), entries));
            _applied.Clear();
            long start = Stopwatch.GetTimestamp();
            _log.Apply(batch, _applied, _outputs);
            taken += Stopwatch.GetElapsedTime(start);
            if (_applied.Exists(one => one.Result?.Status != expected))
            {
                throw new BenchmarkException($"{command} was not answered as {expected}.");
            }
        }

        return taken.TotalNanoseconds / (_log.Applied.Value - first);
    }
}
