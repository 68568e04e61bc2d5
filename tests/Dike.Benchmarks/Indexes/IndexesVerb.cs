using System.CommandLine;
using System.Diagnostics;
using Dike.Benchmarks.Figures;
using Dike.Benchmarks.Killing;
using Dike.Benchmarks.ManyKeys;
using static Dike.Benchmarks.Indexes.RankedLoad;

namespace Dike.Benchmarks.Indexes;

internal sealed record IndexesOptions(int Nodes, bool RocksDb, int Keys, int Seconds, int Rounds);

/// <summary>Measures what an index costs commands, and what a page costs among few and many keys. The loads take turns.</summary>
internal sealed class IndexesVerb(IndexesOptions options, IDikeClient client)
{
    private const int FewKeys = 30_000;
    private const int Callers = 64;

    public static Command Make()
    {
        Option<int> nodes = CommandLine.Number("--nodes", "How many node processes: 1, 3 or 5", 1, 5, normal: 3);
        Option<bool> rocksDb = new("--rocksdb") { Description = "Keeps the records on disk." };
        Option<int> keys = CommandLine.Number("--keys", "The size of the large ring", FewKeys, 100_000_000, normal: 3_000_000);
        Option<int> seconds = CommandLine.Number("--seconds", "How long each rate is measured", 1, 600, normal: 10);
        Option<int> rounds = CommandLine.Number("--rounds", "How often the loads take turns", 1, 100, normal: 3);
        Option<bool> json = new("--json") { Description = "The figures as one JSON document." };
        var command = new Command("indexes", "Measures look-ups, and commands beside an index.") { nodes, rocksDb, keys, seconds, rounds, json };
        command.SetAction((parsed, token) => RunAsync(
            new(parsed.GetValue(nodes), parsed.GetValue(rocksDb), parsed.GetValue(keys), parsed.GetValue(seconds), parsed.GetValue(rounds)),
            parsed.GetValue(json),
            token));
        return command;
    }

    private static async Task RunAsync(IndexesOptions options, bool isJson, CancellationToken token)
    {
        var report = Report.Make(options, DocumentJson.Default.IndexesOptions, isJson);
        DirectoryInfo root = Directory.CreateTempSubdirectory("dike-indexes-");
        string[] seeds = [.. Enumerable.Range(0, 100).Select(_ => KilledCluster.FreeAddress()).Distinct().Take(options.Nodes)];
        Process[] nodes = [.. seeds.Select((_, index) => SavingsHost.Start(options.RocksDb, root.FullName, index, seeds))];
        try
        {
            await Task.WhenAll(nodes.Select(SavingsHost.HeapBytesAsync));
            await using DikeClient client = await DikeClient.ConnectAsync(seeds, new DikeClientOptions { Timeout = KillRun.Patience }, token);
            await client.Admin.CreateRingAsync(nameof(Ranked), RingSize.Partitions, seeds.Length, cancellationToken: token);
            await client.Admin.CreateRingAsync(nameof(Unranked), RingSize.Partitions, seeds.Length, cancellationToken: token);
            await new IndexesVerb(options, client).MeasureAsync(report).WaitAsync(token);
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
        int opened = 0;
        foreach (int keys in new[] { FewKeys, options.Keys })
        {
            await OpenAsync(client, opened, keys, Open);
            await OpenAsync(client, opened, keys, (transaction, number) => transaction.Unranked(KeyOf(number)).Add(number));

            // The first rounds are for the JIT.
            for (int round = 0; opened == 0 && round < options.Rounds; round++)
            {
                await RoundAsync(keys);
            }

            var runs = new RunSet("indexes", keys);
            for (int round = 0; round < options.Rounds; round++)
            {
                runs.Add(await RoundAsync(keys));
            }

            runs.Figures().ToList().ForEach(report.Add);
            opened = keys;
        }
    }

    private async Task<OrderedDictionary<string, double>> RoundAsync(int keys)
    {
        double plain = await RateAsync(Callers, _ => client.Unranked(KeyOf(Random.Shared.Next(keys))).AddAsync(1));

        // Changed keys reach the index at the next look-up, so a rate without any would leave that work out.
        double indexed = await RateAsync(
            Callers, call => call % 1000 == 0 ? ReadPageAsync(client, keys) : client.Ranked(KeyOf(Random.Shared.Next(keys))).AddAsync(1));
        double pages = await RateAsync(1, _ => ReadPageAsync(client, keys));
        return new() { ["plain_per_s"] = plain, ["indexed_of_plain"] = indexed / plain, ["page_ms"] = 1000 / pages };
    }

    private Task<double> RateAsync(int callers, Func<int, Task> call) => KeysRun.CallAsync(callers, int.MaxValue, options.Seconds, call);
}
