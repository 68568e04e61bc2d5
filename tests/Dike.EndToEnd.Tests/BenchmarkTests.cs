using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Dike.EndToEnd.Tests;

/// <summary>The benchmark as a process: its figures are there, and whatever ends it, it leaves nothing running.</summary>
[Collection(nameof(WholeMachine))]
public sealed partial class BenchmarkTests
{
    private static readonly TimeSpan Bound = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Cluster_ShortRun_HasItsFiguresAndLeavesNothing()
    {
        Tier.FullOnly();
        using var directory = new TemporaryDirectory();
        using Process process = Start(directory, "--callers", "2", "--seconds", "0.1", "--runs", "1", "--reads", "--json");

        string error = await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken).WaitAsync(Bound, TestContext.Current.CancellationToken);
        using var document = JsonDocument.Parse(await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken));

        Dictionary<string, double> figures = document.RootElement.GetProperty("figures").EnumerateArray().ToDictionary(
            figure => $"{(figure.TryGetProperty("system", out JsonElement system) ? system.GetString() : "")} {figure.GetProperty("metric").GetString()}",
            figure => figure.GetProperty("median").GetDouble());
        string[] positive =
        [
            "dike ops_s", "dike p50_us", "dike p99_us", "dike client_cpu_s", "dike node2_cpu_s", "dike cpu_us_op", "dike alloc_bytes_op", "dike syncs_op", "dike syncs_s",
            "dike read_ops_s", "skeleton ops_s", "skeleton p50_us", "skeleton syncs_op", " ratio_ops", " ratio_p50",
            .. OperatingSystem.IsLinux() ? ["dike handoffs_op"] : Array.Empty<string>(),
        ];
        Assert.All(positive, name => Assert.True(figures.GetValueOrDefault(name) > 0, $"{name} is {figures.GetValueOrDefault(name)}; {error}"));
        Assert.Equal(0, figures["dike errors"]);
        Assert.Empty(Directory.EnumerateFileSystemEntries(directory.Path, "dike-benchmark-*"));
    }

    [Fact]
    public async Task Compare_WithoutPeers_WritesTablesAndAChart()
    {
        Tier.FullOnly();
        using var directory = new TemporaryDirectory();
        string chart = Path.Combine(directory.Path, "chart.svg");
        using Process process = BenchmarkProcess.Start(
            directory, "compare", "--only", "skeleton", "dike-16", "dike-transactions", "--callers", "4", "--seconds", "0.5", "--chart", chart);

        CancellationToken token = TestContext.Current.CancellationToken;
        string tables = await process.StandardOutput.ReadToEndAsync(token).WaitAsync(Bound, token);

        Assert.Matches(@"(?s)\| Dike, transactions \| [1-9].*\| `dike-16` / `skeleton` \| \d.*Failed calls: 0\.", tables);
        Assert.Contains(XDocument.Load(chart).Descendants(), element => element.Value == "Dike, 16 partitions");
        Assert.Empty(Directory.EnumerateFileSystemEntries(directory.Path, "dike-benchmark-*"));
    }

    [Theory]
    [InlineData("-TERM")]
    [InlineData("-KILL")]
    public async Task Cluster_ProcessEndedDuringTheLoad_TakesItsNodesAlong(string signal)
    {
        Tier.FullOnly();
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no signal that one process could send to another.");
        using var directory = new TemporaryDirectory();
        using Process process = Start(directory, "--nodes", "1", "--callers", "2", "--seconds", "60", "--no-skeleton");
        Process[] others = [];
        try
        {
            string ready = await process.StandardError.ReadLineAsync(TestContext.Current.CancellationToken).AsTask().WaitAsync(Bound, TestContext.Current.CancellationToken) ?? "";
            others = [.. ProcessId().Matches(ready).Select(id => Process.GetProcessById(int.Parse(id.Value, CultureInfo.InvariantCulture)))];

            using Process kill = Process.Start("kill", [signal, process.Id.ToString(CultureInfo.InvariantCulture)]);
            Task ended = Task.WhenAll(others.Append(process).Select(other => other.WaitForExitAsync(TestContext.Current.CancellationToken)));
            await ended.WaitAsync(Bound, TestContext.Current.CancellationToken);

            Assert.Equal(2, others.Length);
            if (signal == "-TERM")
            {
                Assert.Equal((1, "Interrupted.\n"), (process.ExitCode, await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken)));
                Assert.Empty(Directory.EnumerateFileSystemEntries(directory.Path, "dike-benchmark-*"));
            }
        }
        finally
        {
            Array.ForEach([.. others, process], left => left.Kill());
        }
    }

    [Theory]
    [InlineData("--durability", "paper", "synced, buffered or memory")]
    [InlineData("--nodes", "2", "1, 3 or 5")]
    [InlineData("--callers", "16,x", "1 to 4096")]
    [InlineData("--seconds", "0", "0.1 to 600")]
    public async Task Cluster_WrongOption_IsRefusedWithItsRange(string option, string value, string range)
    {
        using var directory = new TemporaryDirectory();
        using Process process = Start(directory, option, value);

        string error = await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken).WaitAsync(Bound, TestContext.Current.CancellationToken);

        Assert.Equal(2, process.ExitCode);
        Assert.StartsWith($"{option} {value}: expected ", error, StringComparison.Ordinal);
        Assert.Contains(range, error, StringComparison.Ordinal);
    }

    private static Process Start(TemporaryDirectory directory, params string[] options) => BenchmarkProcess.Start(directory, ["cluster", .. options]);

    // "Dike is ready: nodes 17, client 18; node0 leads."
    [GeneratedRegex(@"(?<= )\d+(?=[,;])")]
    private static partial Regex ProcessId();
}
