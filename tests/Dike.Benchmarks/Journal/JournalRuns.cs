using System.Diagnostics;
using System.Globalization;
using Dike.Benchmarks.Figures;
using Dike.Benchmarks.Skeleton;
using Dike.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Benchmarks.Journal;

/// <summary>
/// All series of the verb. The journal and a bare loop take short turns, many in a run, so that both meet the same moods of the disk. The loop is one thread that writes and syncs batches of the same length into blocks that are written already, opened in the same way.
/// It is what the disk gives at best, so the ratio of the two is what the journal makes of it.
/// </summary>
internal sealed class JournalRuns(JournalOptions options, Report report)
{
    private const string Syncs = "syncs_s";
    private const int TurnsInRun = 20;

    // Of a block of 4096 bytes, as docs/internals/formats.md has it.
    private const int BlockPayloadBytes = 4024;
    private const int BlockBytes = 4096;
    private const int MostBareBytes = 1 << 22;

    // A node's journal soon uses its files again instead of making new ones; a new one has to get there first.
    private const int WarmPayload = 1 << 20;
    private const int WarmWriters = 4;
    private const int WarmCheckpoints = 4;

    private static readonly TimeSpan WarmLength = TimeSpan.FromSeconds(0.2);
    private static readonly TimeSpan WarmLimit = TimeSpan.FromMinutes(2);

    /// <summary>Measures, and leaves nothing behind, however it ends.</summary>
    /// <exception cref="BenchmarkException">The journal failed.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("dike-journal-");
        try
        {
            using var data = DataDirectory.Open(Path.Combine(directory.FullName, "node"));
            await using var journal = WriteAheadLog.Open(data, new StoreIdentity(Guid.NewGuid(), "benchmark", 1), new WriteAheadLogOptions(), NullLogger.Instance);
            using var bare = new BlockFile(Path.Combine(directory.FullName, "bare"), MostBareBytes);
            var load = new JournalLoad(journal);
            WarmUp(load, cancellationToken);
            foreach (int writers in options.Writers)
            {
                Measure(load, bare, writers, cancellationToken);
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }

        report.Close();
    }

    private static void WarmUp(JournalLoad load, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        while (load.Checkpoints < WarmCheckpoints)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (Stopwatch.GetElapsedTime(start) > WarmLimit)
            {
                throw new BenchmarkException(string.Create(CultureInfo.InvariantCulture, $"The journal has not begun to use its files again within {WarmLimit.TotalSeconds} s: the disk is too slow for this."));
            }

            load.Run(WarmWriters, WarmPayload, WarmLength, isHandedOver: false);
        }
    }

    private void Measure(JournalLoad load, BlockFile bare, int writers, CancellationToken cancellationToken)
    {
        var own = new RunSet("journal", writers);
        var other = new RunSet("journal_handed", writers);
        var loop = new RunSet("bare", writers);
        var turn = TimeSpan.FromSeconds(options.Seconds / TurnsInRun);
        for (int run = 0; run <= options.Runs; run++)
        {
            var result = new JournalResult();
            var handed = new JournalResult();
            var bareResult = new JournalResult();
            for (int turns = 0; turns < TurnsInRun; turns++)
            {
                cancellationToken.ThrowIfCancellationRequested();
                long before = WrittenBytes();
                JournalResult one = load.Run(writers, options.Payload, turn, isHandedOver: false);
                result += one with { WrittenBytes = WrittenBytes() - before };
                bareResult += RunBare(bare, BatchBytes(one), turn);
                handed += load.Run(writers, options.Payload, turn, isHandedOver: true);
            }

            if (run > 0)
            {
                own.Add(MeasuresOf(result));
                other.Add(MeasuresOf(handed));
                loop.Add(new OrderedDictionary<string, double> { [Syncs] = bareResult.Syncs / bareResult.Seconds, ["batch_bytes"] = (double)bareResult.WrittenBytes / bareResult.Syncs });
            }
        }

        foreach (Figure figure in own.Figures().Concat(other.Figures()).Concat(loop.Figures()).Append(own.RatioTo(loop, Syncs)).Append(other.RatioTo(loop, Syncs, "syncs_handed")))
        {
            report.Add(figure);
        }
    }

    private OrderedDictionary<string, double> MeasuresOf(JournalResult result)
    {
        var measures = new OrderedDictionary<string, double>
        {
            ["appends_s"] = result.Appends / result.Seconds,
            [Syncs] = result.Syncs / result.Seconds,
            ["alloc_bytes_append"] = (double)result.AllocatedBytes / result.Appends,
        };
        if (result.WrittenBytes > 0)
        {
            measures["written_bytes_payload"] = (double)result.WrittenBytes / (result.Appends * options.Payload);
        }

        return measures;
    }

    /// <summary>The blocks of a batch of average length.</summary>
    private static int BatchBytes(JournalResult result)
    {
        long bytes = result.RecordBytes / result.Syncs;
        return (int)Math.Min(MostBareBytes, (bytes + BlockPayloadBytes - 1) / BlockPayloadBytes * BlockBytes);
    }

    private static JournalResult RunBare(BlockFile bare, int bytes, TimeSpan length)
    {
        long start = Stopwatch.GetTimestamp();
        long writes = 0;
        while (Stopwatch.GetElapsedTime(start) < length)
        {
            bare.Write(bytes);
            writes++;
        }

        return new JournalResult { Syncs = writes, Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds, WrittenBytes = writes * bytes };
    }

    /// <summary>What this process has sent to its disks, also to prepare segments; 0 where the system does not say.</summary>
    private static long WrittenBytes()
    {
        const string Name = "write_bytes: ";
        const string Path = "/proc/self/io";
        string? line = File.Exists(Path) ? File.ReadLines(Path).FirstOrDefault(line => line.StartsWith(Name, StringComparison.Ordinal)) : null;
        return line is null ? 0 : long.Parse(line.AsSpan(Name.Length), CultureInfo.InvariantCulture);
    }
}
