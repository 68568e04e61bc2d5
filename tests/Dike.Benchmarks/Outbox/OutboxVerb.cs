using System.CommandLine;
using System.Diagnostics;
using Dike.Benchmarks.Figures;
using Dike.Benchmarks.Killing;
using Dike.Benchmarks.ManyKeys;

namespace Dike.Benchmarks.Outbox;

internal sealed record OutboxOptions(int Callers, int Seconds, int Rounds, int Effects);

/// <summary>Measures transfers by message, and commands beside waiting effects, against plain commands on the same three node processes.</summary>
internal sealed class OutboxVerb(OutboxOptions options, Report report, IDikeClient client, CancellationToken cancellationToken)
{
    private const int Accounts = 1000;

    private static readonly string[] Keys = [.. Enumerable.Range(0, Accounts).Select(key => $"account-{key}")];

    private static string AnyKey => Keys[Random.Shared.Next(Accounts)];

    public static Command Make()
    {
        Option<int> callers = CommandLine.Number("--callers", "How many calls are in flight", 1, 4096, normal: 64);
        Option<int> seconds = CommandLine.Number("--seconds", "How long each rate is measured", 1, 600, normal: 5);
        Option<int> rounds = CommandLine.Number("--rounds", "How often the loads take turns", 1, 100, normal: 3);
        Option<int> effects = CommandLine.Number("--effects", "How many failing effects wait for a retry", Accounts, 1_000_000, normal: 100_000);
        Option<bool> json = new("--json") { Description = "The figures as one JSON document." };
        var command = new Command("outbox", "Measures messages and waiting effects against plain commands.")
        {
            callers, seconds, rounds, effects, json,
        };
        command.SetAction((parsed, token) => RunAsync(
            new(parsed.GetValue(callers), parsed.GetValue(seconds), parsed.GetValue(rounds), parsed.GetValue(effects)),
            parsed.GetValue(json),
            token));
        return command;
    }

    private static async Task RunAsync(OutboxOptions options, bool isJson, CancellationToken cancellationToken)
    {
        var report = Report.Make(options, DocumentJson.Default.OutboxOptions, isJson);
        DirectoryInfo root = Directory.CreateTempSubdirectory("dike-outbox-");
        string[] seeds = [.. Enumerable.Range(0, 100).Select(_ => KilledCluster.FreeAddress()).Distinct().Take(3)];
        Process[] nodes = [.. seeds.Select((_, index) => SavingsHost.Start(rocksDb: false, root.FullName, index, seeds))];
        try
        {
            await Task.WhenAll(nodes.Select(SavingsHost.HeapBytesAsync));
            await using DikeClient client = await DikeClient.ConnectAsync(seeds, new() { Timeout = KillRun.Patience }, cancellationToken);
            await client.Admin.CreateRingAsync(nameof(Payer), RingSize.Partitions, seeds.Length, cancellationToken: cancellationToken);
            await new OutboxVerb(options, report, client, cancellationToken).MeasureAsync();
            report.Close();
        }
        finally
        {
            SavingsHost.Kill(nodes);
            root.Delete(recursive: true);
        }
    }

    private async Task MeasureAsync()
    {
        (RunSet transfers, RunSet effects) = (new("messages", options.Callers), new("effects", options.Effects));

        // The rounds before the first are for the JIT.
        for (int round = -2; round < options.Rounds; round++)
        {
            (double deposits, double spread, double busy) = (await DepositAsync(), await PayAsync(() => AnyKey), await PayAsync(() => Keys[0]));
            if (round >= 0)
            {
                transfers.Add(new() { ["plain_per_s"] = deposits, ["spread_of_plain"] = spread / deposits, ["busy_of_plain"] = busy / deposits });
            }
        }

        for (int round = 0; round < options.Rounds; round++)
        {
            effects.Add(await BesideEffectsAsync());
        }

        transfers.Figures().Concat(effects.Figures()).ToList().ForEach(report.Add);
    }

    /// <summary>Deposits while all effects fail their first attempt, and then while they wait, against deposits before and after.</summary>
    private async Task<OrderedDictionary<string, double>> BesideEffectsAsync()
    {
        double before = await DepositAsync();
        await Task.WhenAll(Keys.Select(key => client.Payer(key).AnnounceAsync(options.Effects / Accounts, cancellationToken)));
        double failing = await DepositAsync();
        await KilledCluster.PassAsync(options.Effects / 20, cancellationToken);
        double waiting = await DepositAsync();
        await client.Admin.DiscardAllOutboxEntriesAsync(new(OutboxParts.Effects), cancellationToken);
        double plain = (before + await DepositAsync()) / 2;
        return new() { ["failing_of_plain"] = failing / plain, ["waiting_of_plain"] = waiting / plain };
    }

    private Task<double> DepositAsync() =>
        KeysRun.CallAsync(options.Callers, int.MaxValue, options.Seconds, _ => client.Payer(AnyKey).DepositAsync(1, cancellationToken));

    /// <summary>The clock runs until all the money has arrived.</summary>
    private async Task<double> PayAsync(Func<string> to)
    {
        (long total, Stopwatch clock) = (await TotalAsync(), Stopwatch.StartNew());
        double calls = await KeysRun.CallAsync(
            options.Callers, int.MaxValue, options.Seconds, _ => client.Payer(AnyKey).PayAsync(to(), 1, cancellationToken))
            * clock.Elapsed.TotalSeconds;
        while (await TotalAsync() != total)
        {
            await (clock.Elapsed.TotalSeconds < options.Seconds + 60
                ? KilledCluster.PassAsync(20, cancellationToken)
                : throw new BenchmarkException("The money does not add up."));
        }

        return calls / clock.Elapsed.TotalSeconds;
    }

    private async Task<long> TotalAsync() => (await Task.WhenAll(Keys.Select(key => client.Payer(key).BalanceAsync(cancellationToken)))).Sum();
}
