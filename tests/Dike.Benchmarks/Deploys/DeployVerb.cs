using System.CommandLine;
using System.Diagnostics;
using Dike.Benchmarks.Figures;
using Dike.Benchmarks.Killing;

namespace Dike.Benchmarks.Deploys;

internal sealed record DeployOptions(int Partitions, int StateMb, int ValueBytes, int Callers, int Runs);

/// <summary>The verb that measures what callers see of a rolling deploy. Nodes and client have their default settings.</summary>
internal static class DeployVerb
{
    private static readonly (string Name, string Build)[] Steps =
        [("restart", nameof(Wallet)), ("code", nameof(FeeWallet)), ("migration", nameof(WideWallet))];

    public static Command Make()
    {
        Option<int> partitions = CommandLine.Number("--partitions", "The partitions of the ring", 1, 256, normal: 1);
        Option<int> state = CommandLine.Number("--state-mb", "The MB of all partitions together", 1, 2000, normal: 100);
        Option<int> value = CommandLine.Number("--value-bytes", "The bytes of a key's state", 10, 1 << 16, normal: 1000);
        Option<int> callers = CommandLine.Number("--callers", "How many callers, each with ten commands a second", 1, 1024, normal: 100);
        Option<int> runs = CommandLine.Number("--runs", "How many runs, each on a new cluster", 1, 10, normal: 3);
        Option<bool> json = new("--json") { Description = "The figures as one JSON document." };
        var command = new Command("deploy", "Rolls the same build, changed code and a migration over three node processes under load.")
        {
            partitions, state, value, callers, runs, json,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var options = new DeployOptions(
                parsed.GetValue(partitions), parsed.GetValue(state), parsed.GetValue(value), parsed.GetValue(callers), parsed.GetValue(runs));
            return RunAsync(options, Report.Make(options, DocumentJson.Default.DeployOptions, parsed.GetValue(json)), cancellationToken);
        });
        return command;
    }

    private static async Task RunAsync(DeployOptions options, Report report, CancellationToken cancellationToken)
    {
        RunSet[] sets = [.. Steps.Select(step => new RunSet(step.Name, options.StateMb))];
        for (int run = 1; run <= options.Runs; run++)
        {
            await using var cluster = new WalletCluster(cancellationToken);
            string[] addresses = [.. Enumerable.Range(0, 100).Select(_ => KilledCluster.FreeAddress()).Distinct().Take(3)];
            await cluster.StartAsync(addresses, options.Partitions, new DikeClientOptions());
            await cluster.FillAsync(options.StateMb * 1_000_000 / options.ValueBytes, options.ValueBytes);
            foreach (((string name, string build), RunSet set) in Steps.Zip(sets))
            {
                await Console.Error.WriteLineAsync($"Run {run}: {name}.");
                set.Add(await MeasureAsync(cluster, build, options.Callers, cancellationToken));
            }
        }

        sets.SelectMany(set => set.Figures()).ToList().ForEach(report.Add);
        report.Close();
    }

    private static async Task<OrderedDictionary<string, double>> MeasureAsync(
        WalletCluster cluster, string build, int callers, CancellationToken cancellationToken)
    {
        await cluster.Client.Admin.Cluster.WaitAsync(status => status.IsBalanced, cancellationToken: cancellationToken)
            .WaitAsync(KillRun.Patience, cancellationToken);
        var payers = new Payers(cluster.Client, cancellationToken);
        long start = Stopwatch.GetTimestamp();
        await payers.RunDuringAsync(callers, () => cluster.RollAsync(build, 0, 1, 2));
        double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        if (payers.Failures.TryPeek(out string? failure))
        {
            await Console.Error.WriteLineAsync($"The first failed call: {failure}");
        }

        if (await cluster.ToolAsync("check") is (not ExitCode.Done, var output))
        {
            throw new BenchmarkException(output);
        }

        double[] sorted = [.. payers.Milliseconds.Order()];
        return new()
        {
            ["calls"] = sorted.Length,
            ["calls_failed"] = payers.Failures.Count,
            ["p99_ms"] = sorted[sorted.Length * 99 / 100],
            ["slowest_ms"] = sorted[^1],
            ["rollout_s"] = seconds,
        };
    }
}
