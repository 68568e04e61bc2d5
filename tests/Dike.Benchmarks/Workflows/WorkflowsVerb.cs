using System.CommandLine;
using System.Diagnostics;
using Dike.Benchmarks.Figures;
using Dike.Benchmarks.Killing;
using Dike.Benchmarks.ManyKeys;
using Dike.Workflows;

namespace Dike.Benchmarks.Workflows;

internal sealed record WorkflowsOptions(int[] Lengths, int Steps, int Rounds, int Sleepers, int SleepSeconds, int Partitions);

/// <summary>Measures workflows against the same steps by hand, or sleeping instances, on three node processes with default settings.</summary>
internal sealed class WorkflowsVerb(WorkflowsOptions options, Process[] nodes, IDikeClient client, CancellationToken cancellationToken)
{
    private const int Callers = 256;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private int _batches;

    public static Command Make()
    {
        Option<int[]> lengths = CommandLine.Numbers("--lengths", "The effects of one instance, one series each", 1000, [5, 10, 100, 1000]);
        Option<int> steps = CommandLine.Number("--steps", "The effects of all instances of a round", 1000, 1_000_000, normal: 50_000);
        Option<int> rounds = CommandLine.Number("--rounds", "How often the two machines take turns", 1, 100, normal: 3);
        Option<int> sleepers = CommandLine.Number("--sleepers", "Measures so many sleeping instances instead", 0, 10_000_000, normal: 0);
        Option<int> sleep = CommandLine.Number("--sleep-seconds", "When all sleepers wake, from the first start", 1, 3600, normal: 180);
        Option<int> partitions = CommandLine.Number("--partitions", "The partitions of each ring", 1, 4096, normal: 1);
        Option<bool> json = new("--json") { Description = "The figures as one JSON document." };
        var command = new Command("workflows", "Measures workflows against the same steps by hand, or sleeping instances.")
        {
            lengths, steps, rounds, sleepers, sleep, partitions, json,
        };
        command.SetAction((parsed, token) => RunAsync(
            new(
                parsed.GetRequiredValue(lengths),
                parsed.GetValue(steps),
                parsed.GetValue(rounds),
                parsed.GetValue(sleepers),
                parsed.GetValue(sleep),
                parsed.GetValue(partitions)),
            parsed.GetValue(json),
            token));
        return command;
    }

    private static async Task RunAsync(WorkflowsOptions options, bool isJson, CancellationToken cancellationToken)
    {
        var report = Report.Make(options, DocumentJson.Default.WorkflowsOptions, isJson);
        DirectoryInfo root = Directory.CreateTempSubdirectory("dike-workflows-");
        string[] seeds = [.. Enumerable.Range(0, 100).Select(_ => KilledCluster.FreeAddress()).Distinct().Take(3)];
        Process[] nodes = [.. seeds.Select((_, index) => SavingsHost.Start(rocksDb: false, root.FullName, index, seeds))];
        try
        {
            await Task.WhenAll(nodes.Select(SavingsHost.HeapBytesAsync));
            await using DikeClient client = await DikeClient.ConnectAsync(seeds, new() { Timeout = KillRun.Patience }, cancellationToken);
            var verb = new WorkflowsVerb(options, nodes, client, cancellationToken);
            await (options.Sleepers > 0 ? verb.MeasureSleepersAsync(report) : verb.MeasureChainsAsync(report));
            report.Close();
        }
        finally
        {
            SavingsHost.Kill(nodes);
            root.Delete(recursive: true);
        }
    }

    private static void Require(bool holds, string fault)
    {
        if (!holds)
        {
            throw new BenchmarkException(fault);
        }
    }

    private async Task MeasureChainsAsync(Report report)
    {
        await client.Admin.CreateRingAsync(nameof(HandChain), options.Partitions, nodes.Length, cancellationToken: cancellationToken);
        await client.Admin.CreateRingAsync(nameof(FlowChain), options.Partitions, nodes.Length, cancellationToken: cancellationToken);

        // The first series is for the JIT.
        await CompareAsync(options.Lengths.Min());
        foreach (int length in options.Lengths)
        {
            Array.ForEach(await CompareAsync(length), report.Add);
        }
    }

    private async Task<Figure[]> CompareAsync(int length)
    {
        RunSet hand = new("by_hand", length), flow = new("workflow", length);
        for (int round = 0; round < options.Rounds; round++)
        {
            hand.Add(await RunChainsAsync(
                nameof(HandChain),
                length,
                key => client.HandChain(key).RunAsync(length, cancellationToken),
                key => client.HandChain(key).DoneAsync(cancellationToken)));
            flow.Add(await RunChainsAsync(
                nameof(FlowChain),
                length,
                key => client.FlowChain(key).StartRunAsync(length, cancellationToken),
                async key => (await client.FlowChain(key).ResultAsync(cancellationToken)).Value ?? 0));
        }

        return [.. hand.Figures(), .. flow.Figures(), flow.RatioTo(hand, "steps_per_s")];
    }

    /// <summary>The clock runs until the outbox is empty. Watches would add their own cost to both machines, and flatter the ratio.</summary>
    private async Task<OrderedDictionary<string, double>> RunChainsAsync(
        string ring, int length, Func<string, Task> start, Func<string, Task<int>> read)
    {
        int batch = ++_batches;
        int count = options.Steps / length;
        double cpu = CpuMicroseconds();
        var clock = Stopwatch.StartNew();
        await KeysRun.CallAsync(Callers, count, int.MaxValue, number => start($"{batch}-{number}"));
        while (await client.Admin.GetOutboxAsync(new(OutboxParts.All) { Ring = ring }, 0, cancellationToken) is not { Omitted: 0, Problems: [] })
        {
            Require(clock.Elapsed < Patience, "The outbox does not drain.");
            await KilledCluster.PassAsync(50, cancellationToken);
        }

        OrderedDictionary<string, double> figures = new()
        {
            ["steps_per_s"] = count * length / clock.Elapsed.TotalSeconds,
            ["node_cpu_us_each"] = (CpuMicroseconds() - cpu) / nodes.Length / (count * length),
        };
        await KeysRun.CallAsync(Callers, count, int.MaxValue, async number => Require(await read($"{batch}-{number}") == length, "A step is lost."));
        return figures;
    }

    private async Task MeasureSleepersAsync(Report report)
    {
        await client.Admin.CreateRingAsync(nameof(Sleeper), options.Partitions, nodes.Length, cancellationToken: cancellationToken);
        long empty = await SavingsHost.HeapBytesAsync(nodes[0]);
        DateTimeOffset due = TimeProvider.System.GetUtcNow().AddSeconds(options.SleepSeconds);
        double starts = await KeysRun.CallAsync(
            4 * Callers, options.Sleepers, int.MaxValue, number => client.Sleeper($"order-{number}").StartSleepAsync(due, cancellationToken));
        long heap = await SavingsHost.HeapBytesAsync(nodes[0]);
        TimeSpan left = due - TimeProvider.System.GetUtcNow();
        Require(left > TimeSpan.Zero, "Instances woke before all had started. Raise --sleep-seconds.");
        await KilledCluster.PassAsync((int)left.TotalMilliseconds, cancellationToken);

        DateTimeOffset last = await WaitForSleepersAsync(due);
        nodes[0].Refresh();
        var set = new RunSet("sleepers", options.Sleepers);
        set.Add(new()
        {
            ["starts_per_s"] = starts,
            ["heap_bytes_each"] = (double)(heap - empty) / options.Sleepers,
            ["peak_resident_mb"] = nodes[0].PeakWorkingSet64 / 1e6,
            ["all_awake_s"] = (last - due).TotalSeconds,
        });
        set.Figures().ToList().ForEach(report.Add);
    }

    /// <returns>The log time at which the last one woke.</returns>
    private async Task<DateTimeOffset> WaitForSleepersAsync(DateTimeOffset due)
    {
        while (true)
        {
            await KilledCluster.PassAsync(2000, cancellationToken);
            List<DateTimeOffset> times = await client.SleeperPartitions().StatusAsync(cancellationToken)
                .Select(one => one.Result).TakeWhile(status => status.Phase == WorkflowPhase.Completed)
                .Select(status => status.ChangedAt!.Value).ToListAsync(cancellationToken);
            if (times.Count == options.Sleepers)
            {
                Require(times.Min() >= due, "An instance woke early.");
                return times.Max();
            }

            Require(TimeProvider.System.GetUtcNow() < due + Patience, "Not all instances wake.");
        }
    }

    private double CpuMicroseconds()
    {
        Array.ForEach(nodes, node => node.Refresh());
        return nodes.Sum(node => node.TotalProcessorTime.TotalMicroseconds);
    }
}
