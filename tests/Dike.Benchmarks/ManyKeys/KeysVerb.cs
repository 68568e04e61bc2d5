using System.CommandLine;
using Dike.Benchmarks.Figures;

namespace Dike.Benchmarks.ManyKeys;

internal sealed record KeysOptions(int Nodes, bool RocksDb, int[] Keys, int IdempotencyKeys, int Seconds);

/// <summary>The verb that measures what many keys cost, against 1,000 keys in the same run.</summary>
internal static class KeysVerb
{
    public static Command Make()
    {
        Option<int> nodes = CommandLine.Number("--nodes", "How many node processes: 1, 3 or 5", 1, 5, normal: 3);
        Option<bool> rocksDb = new("--rocksdb") { Description = "Keeps the records on disk." };
        Option<int[]> keys = new("--keys") { Description = "The numbers of keys to measure at.", AllowMultipleArgumentsPerToken = true };
        Option<int> idempotent = CommandLine.Number("--idempotency-keys", "How many calls with such a key come last", 0, 100_000_000, normal: 0);
        Option<int> seconds = CommandLine.Number("--seconds", "How long each rate is measured", 1, 600, normal: 30);
        Option<bool> json = new("--json") { Description = "The figures as one JSON document." };
        var command = new Command("keys", "Measures rate, memory and restart as a ring fills.")
        {
            nodes, rocksDb, keys, idempotent, seconds, json,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var options = new KeysOptions(
                parsed.GetValue(nodes), parsed.GetValue(rocksDb), parsed.GetValue(keys) ?? [], parsed.GetValue(idempotent), parsed.GetValue(seconds));
            var report = Report.Make(options, DocumentJson.Default.KeysOptions, parsed.GetValue(json));
            using var run = new KeysRun(options, report, cancellationToken);
            await run.MeasureAsync();
            report.Close();
        });
        return command;
    }
}
