using System.CommandLine;
using System.Diagnostics;
using Dike.Benchmarks.Events;
using Dike.Benchmarks.Figures;
using Dike.Benchmarks.Killing;
using Dike.Benchmarks.ManyKeys;
using Dike.Benchmarks.Outbox;

namespace Dike.Benchmarks.Watches;

internal sealed record WatchesOptions(int Callers, int Seconds, int Rounds, int Watchers);

/// <summary>Measures what idle watchers cost three node processes, and how soon a change reaches a watcher.</summary>
internal sealed class WatchesVerb(WatchesOptions options, Process[] nodes, IDikeClient client, CancellationToken cancellationToken)
{
    private const int Changes = 300;

    /// <summary>Longer than a node keeps the result of a poll.</summary>
    private const int SettleMs = 2_500;

    private static readonly string[] Keys = [.. Enumerable.Range(0, 1000).Select(key => $"account-{key}")];

    public static Command Make()
    {
        Option<int> callers = CommandLine.Number("--callers", "How many calls are in flight", 1, 4096, normal: 64);
        Option<int> seconds = CommandLine.Number("--seconds", "How long each rate is measured; polls renew after 20 to 30 s", 1, 600, normal: 30);
        Option<int> rounds = CommandLine.Number("--rounds", "How often the loads take turns", 1, 100, normal: 3);
        Option<int> watchers = CommandLine.Number("--watchers", "How many idle keys are watched", 1, 100_000, normal: 10_000);
        Option<bool> json = new("--json") { Description = "The figures as one JSON document." };
        var command = new Command("watches", "Measures watches, and a consumer under load.") { callers, seconds, rounds, watchers, json };
        command.SetAction((parsed, token) => RunAsync(
            new(parsed.GetValue(callers), parsed.GetValue(seconds), parsed.GetValue(rounds), parsed.GetValue(watchers)),
            parsed.GetValue(json),
            token));
        return command;
    }

    private static async Task RunAsync(WatchesOptions options, bool isJson, CancellationToken cancellationToken)
    {
        var report = Report.Make(options, DocumentJson.Default.WatchesOptions, isJson);
        DirectoryInfo root = Directory.CreateTempSubdirectory("dike-watches-");
        string[] seeds = [.. Enumerable.Range(0, 100).Select(_ => KilledCluster.FreeAddress()).Distinct().Take(3)];
        Process[] nodes = [.. seeds.Select((_, index) => SavingsHost.Start(rocksDb: false, root.FullName, index, seeds))];
        try
        {
            await Task.WhenAll(nodes.Select(SavingsHost.HeapBytesAsync));
            var settings = new DikeClientOptions { Timeout = KillRun.Patience, MaxWatches = options.Watchers };
            await using DikeClient client = await DikeClient.ConnectAsync(seeds, settings, cancellationToken);
            await client.Admin.CreateRingAsync(nameof(Payer), RingSize.Partitions, seeds.Length, cancellationToken: cancellationToken);
            await new WatchesVerb(options, nodes, client, cancellationToken).MeasureAsync(report);
            report.Close();
        }
        finally
        {
            SavingsHost.Kill(nodes);
            root.Delete(recursive: true);
        }
    }

    private async Task MeasureAsync(Report report)
    {
        // First, because tables keep their capacity, and commands leave a log.
        await KilledCluster.PassAsync(SettleMs, cancellationToken);
        double empty = await HeapBytesAsync();
        double bytes = (await BesideWatchersAsync(HeapBytesAsync) - empty) / options.Watchers;

        // For the JIT.
        await LatencyAsync(isWatched: true);
        await DepositAsync();

        var runs = new RunSet("watches", options.Watchers);
        double before = await DepositAsync();
        for (int round = 0; round < options.Rounds; round++)
        {
            (double watched, double after) = (await BesideWatchersAsync(DepositAsync), await DepositAsync());
            (double command, double change) = (await LatencyAsync(isWatched: false), await LatencyAsync(isWatched: true));
            runs.Add(new()
            {
                ["plain_per_s"] = after,
                ["watched_of_plain"] = 2 * watched / (before + after),
                ["node_bytes_per_watcher"] = bytes,
                ["command_ms"] = command,
                ["change_of_command"] = change / command,
            });
            before = after;
        }

        runs.Figures().ToList().ForEach(report.Add);
        await MeasureConsumerAsync(report);
    }

    private async Task MeasureConsumerAsync(Report report)
    {
        await client.Admin.CreateRingAsync(nameof(Publisher), RingSize.Partitions, nodes.Length, cancellationToken: cancellationToken);
        var load = new ConsumerLoad(client, Keys, options.Callers, Math.Min(options.Seconds, 5));
        var runs = new RunSet("consumer", options.Callers);

        // For the JIT.
        await load.MeasureAsync(cancellationToken);
        for (int round = 0; round < options.Rounds; round++)
        {
            runs.Add(await load.MeasureAsync(cancellationToken));
        }

        runs.Figures().ToList().ForEach(report.Add);
    }

    private async Task<double> BesideWatchersAsync(Func<Task<double>> measure)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        IAsyncEnumerator<long>[] watches =
            [.. Enumerable.Range(0, options.Watchers).Select(key => client.Payer($"idle-{key}").WatchBalanceAsync(end.Token).GetAsyncEnumerator())];
        await Task.WhenAll(watches.Select(watch => watch.MoveNextAsync().AsTask()));
        Task[] parked = [.. watches.Select(watch => watch.MoveNextAsync().AsTask())];
        await KilledCluster.PassAsync(SettleMs, cancellationToken);
        double figure = await measure();
        await end.CancelAsync();
        await Task.WhenAll(parked).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await KilledCluster.PassAsync(SettleMs, cancellationToken);
        return parked.All(watch => watch.IsCanceled) ? figure : throw new BenchmarkException("An idle watch failed, or saw a change.");
    }

    /// <summary>The median milliseconds from sending a command to its answer, or to the watcher's value.</summary>
    private async Task<double> LatencyAsync(bool isWatched)
    {
        IPayer payer = client.Payer("watched");
        await using IAsyncEnumerator<long> values = payer.WatchBalanceAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        await values.MoveNextAsync();
        List<double> times = [];
        while (times.Count < Changes)
        {
            Task? change = isWatched ? values.MoveNextAsync().AsTask() : null;
            await KilledCluster.PassAsync(2, cancellationToken);
            long start = Stopwatch.GetTimestamp();
            Task command = payer.DepositAsync(1, cancellationToken);
            await (change ?? command).WaitAsync(KillRun.Patience, cancellationToken);
            times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            await command;
        }

        return times.Order().ElementAt(Changes / 2);
    }

    private async Task<double> HeapBytesAsync() => (await Task.WhenAll(nodes.Select(SavingsHost.HeapBytesAsync))).Sum();

    private Task<double> DepositAsync() => KeysRun.CallAsync(
        options.Callers, int.MaxValue, options.Seconds, _ => client.Payer(Keys[Random.Shared.Next(Keys.Length)]).DepositAsync(1, cancellationToken));
}
