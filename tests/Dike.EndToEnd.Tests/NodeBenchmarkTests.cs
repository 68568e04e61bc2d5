using System.Diagnostics;
using System.Text.Json;

namespace Dike.EndToEnd.Tests;

/// <summary>The benchmarks of one node's storage and of the generator as processes: small sizes have all their figures, and leave nothing.</summary>
public sealed class NodeBenchmarkTests
{
    /// <summary>Only ends a hang. Beside the clusters of the full tier, a benchmark may get a tenth of a core.</summary>
    private static readonly TimeSpan Bound = TimeSpan.FromMinutes(10);

    public static TheoryData<string, string[]> Verbs => new()
    {
        {
            "journal --writers 2 --seconds 0.1 --runs 1",
            ["journal appends_s", "journal syncs_s", "journal_handed syncs_s", "bare syncs_s", "bare batch_bytes", " ratio_syncs", " ratio_syncs_handed"]
        },
        {
            "space --commands 2000 --keys 10 --groups 16",
            ["commands disk_mib", "commands journal_mib", "commands goal_mib", "commands files", "groups disk_mib", "groups files", "groups commands_s"]
        },
        {
            "restart --entries 1500 --state-mb 1 --value-bytes 16384 --runs 1",
            ["log_killed ready_s", "log_killed answer_s", "log_killed log_entries", "log_stopped answer_s", "snapshot_killed ready_s", "snapshot_stopped answer_s"]
        },
        {
            "pause --state-mb 1 --value-bytes 16384 --object-mb 1 --key-mb 1 --callers 8 --snapshots 1",
            [
                "keys longest_ms", "keys longest_before_ms", "keys snapshot_s", "keys snapshot_mb", "key longest_ms", "key snapshot_mb",
                "object longest_ms", "object longest_before_ms", "object snapshot_mb",
            ]
        },
        {
            "order-memory --nodes 1 --scale 1 --seconds 2",
            ["initial live_heap_mb", "initial packed_states_mb", "initial indexes_mb", "served new_orders_per_s", "served resident_mb"]
        },
        { "deploy --state-mb 1 --partitions 4 --callers 8 --runs 1", ["restart slowest_ms", "code slowest_ms", "migration slowest_ms"] },
        { "generator --machines 1 --runs 1 --warm-seconds 0", ["dike cold_ms", "dike body_ms", "dike command_ms", "memorypack cold_ms"] },
        { "analyzers --machines 1 --edits 4 --runs 1 --warm-seconds 0", ["dike edit_ms", "dike heap_after_mb"] },
        { "codec --runs 1 --warm-seconds 0", ["dike bytes", "memorypack bytes", " ratio_encode", " ratio_decode", "dike undo_fields_ns", "dike undo_export_ns", "dike guarded_ns", "dike undone_late_ms"] },
    };

    [Theory, MemberData(nameof(Verbs))]
    public async Task Verb_SmallSizes_HasItsFiguresAndLeavesNothing(string command, string[] positive)
    {
        Tier.FullOnly();
        using var directory = new TemporaryDirectory();
        using Process process = BenchmarkProcess.Start(directory, [.. command.Split(' '), "--json"]);

        Task<string> output = process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        string error = await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken).WaitAsync(Bound, TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.True(process.ExitCode == 0, error);
        using var document = JsonDocument.Parse(await output);
        Dictionary<string, double> figures = document.RootElement.GetProperty("figures").EnumerateArray().ToDictionary(
            figure => $"{(figure.TryGetProperty("system", out JsonElement system) ? system.GetString() : "")} {figure.GetProperty("metric").GetString()}",
            figure => figure.GetProperty("median").GetDouble());

        // No call need have ended in the few milliseconds before a small snapshot.
        Assert.All(positive, name => Assert.True(
            figures.TryGetValue(name, out double figure) && (figure > 0 || name.EndsWith("longest_before_ms", StringComparison.Ordinal)), $"{name} is {figures.GetValueOrDefault(name)}; {error}"));
        Assert.Empty(Directory.EnumerateFileSystemEntries(directory.Path, "dike-*"));
    }
}
