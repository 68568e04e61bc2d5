using System.CommandLine;
using System.Diagnostics;
using Dike.Benchmarks.Figures;
using Dike.Benchmarks.Indexes;
using Dike.Benchmarks.Killing;
using Dike.Benchmarks.ManyKeys;

namespace Dike.Benchmarks.Imports;

internal sealed record ImportOptions(int Nodes, int Rows, int Rounds);

/// <summary>Measures an import of CSV, with its check and its journal, against the same commands from a generated client.</summary>
internal static class ImportVerb
{
    public static Command Make()
    {
        Option<int> nodes = CommandLine.Number("--nodes", "How many node processes: 1, 3 or 5", 1, 5, normal: 3);
        Option<int> rows = CommandLine.Number("--rows", "The rows of each import, and the keys", 1, 1_000_000, normal: 200_000);
        Option<int> rounds = CommandLine.Number("--rounds", "How often the loads take turns", 1, 5, normal: 3);
        Option<bool> json = new("--json") { Description = "The figures as one JSON document." };
        var command = new Command("import", "Measures an import against plain commands.") { nodes, rows, rounds, json };
        command.SetAction((parsed, token) =>
            RunAsync(new(parsed.GetValue(nodes), parsed.GetValue(rows), parsed.GetValue(rounds)), parsed.GetValue(json), token));
        return command;
    }

    private static async Task RunAsync(ImportOptions options, bool isJson, CancellationToken token)
    {
        var report = Report.Make(options, DocumentJson.Default.ImportOptions, isJson);
        DirectoryInfo root = Directory.CreateTempSubdirectory("dike-import-");
        string[] seeds = [.. Enumerable.Range(0, 100).Select(_ => KilledCluster.FreeAddress()).Distinct().Take(options.Nodes)];
        Process[] nodes = [.. seeds.Select((_, index) => SavingsHost.Start(rocksDb: false, root.FullName, index, seeds))];
        try
        {
            string path = Path.Combine(root.FullName, "rows.csv");
            IEnumerable<string> lines = Enumerable.Range(0, options.Rows).Select(row => $"{RankedLoad.KeyOf(row)},{row}");
            await File.WriteAllLinesAsync(path, lines.Prepend("key,amount"), token);
            await Task.WhenAll(nodes.Select(SavingsHost.HeapBytesAsync));
            await using DikeClient client = await DikeClient.ConnectAsync(seeds, new DikeClientOptions { Timeout = KillRun.Patience }, token);
            await client.Admin.CreateRingAsync(nameof(Unranked), RingSize.Partitions, seeds.Length, cancellationToken: token);

            // The first round creates the keys, and is for the JIT.
            await RoundAsync(client, path, options.Rows, 0, token);
            var runs = new RunSet("import", options.Rows);
            for (int round = 1; round <= options.Rounds; round++)
            {
                runs.Add(await RoundAsync(client, path, options.Rows, round, token));
            }

            runs.Figures().ToList().ForEach(report.Add);
            report.Close();
        }
        finally
        {
            SavingsHost.Kill(nodes);
            root.Delete(recursive: true);
        }
    }

    private static async Task<OrderedDictionary<string, double>> RoundAsync(
        DikeClient client, string path, int rows, int round, CancellationToken token)
    {
        double few = await PlainAsync(64);
        double many = await PlainAsync(1024);
        await using FileStream file = File.OpenRead(path);
        var import = new DikeImportOptions { Ring = nameof(Unranked), Command = "Add", JournalDirectory = path + ".journals", Id = $"{round}" };
        var clock = Stopwatch.StartNew();
        double rate = (await DikeImport.RunAsync(client, file, import with { NewJournal = true }, token)).Applied / clock.Elapsed.TotalSeconds;
        return new() { ["rows_per_s"] = rate, ["of_plain_64_callers"] = rate / few, ["of_plain_1024_callers"] = rate / many };

        Task<double> PlainAsync(int callers) =>
            KeysRun.CallAsync(callers, rows, int.MaxValue, row => client.Unranked(RankedLoad.KeyOf(row)).AddAsync(row)).WaitAsync(token);
    }
}
