using System.Diagnostics;
using Dike.Benchmarks.Banking;
using Dike.Benchmarks.Features;

namespace Dike.EndToEnd.Tests;

/// <summary>The table of all features: its rankings, and a short run.</summary>
[Collection(nameof(WholeMachine))]
public sealed class FeatureBenchmarkTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void Worst_SeveralCellsOfEachRow_RanksTheSlowerRowsByTheirWorstCell()
    {
        Cell[] cells = [CellOf("query", 10, 2), CellOf("query", 100, 3), CellOf("import", 10, 8), CellOf("import", 100, 4), CellOf("sql", 10, 0.5)];

        Assert.Equal([("import", 8.0), ("query", 3.0)], Gaps.Worst(cells).Select(cell => (cell.Feature, cell.Ratio)));
    }

    [Fact]
    public void Superlinear_TenTimesTheKeys_JudgesTheTimePerItemOfEachStore()
    {
        Cell[] cells =
        [
            CellOf("constant", 10, 1), CellOf("constant", 100, 1), CellOf("constant", 100, 9) with { IsOnDisk = true },
            CellOf("scanning", 100, 4), CellOf("scanning", 10, 1),
            CellOf("linear", 10, 10, isPerKey: true), CellOf("linear", 100, 100, isPerKey: true),
            CellOf("quadratic", 10, 10, isPerKey: true), CellOf("quadratic", 100, 1000, isPerKey: true),
        ];

        Assert.Equal([("quadratic", 10.0), ("scanning", 4.0)], Gaps.Superlinear(cells).Select(one => (one.Large.Feature, one.Growth)));
    }

    [Fact]
    public async Task Features_ShortRun_HasEachInterfaceAndLeavesNothing()
    {
        Tier.FullOnly();
        Assert.SkipUnless(OperatingSystem.IsLinux() && PostgresPrograms.Find(null) is not null, "Needs PostgreSQL.");
        using var directory = new TemporaryDirectory();
        if (OperatingSystem.IsLinux())
        {
            // Under root, PostgreSQL runs as another user.
            File.SetUnixFileMode(directory.Path, File.GetUnixFileMode(directory.Path) | UnixFileMode.OtherExecute);
        }

        using Process process = BenchmarkProcess.Start(
            directory, "features --keys 250 --value-bytes 100 --stores memory --seconds 0.01 --warm-up 0 --seed 7".Split(' '));
        try
        {
            Task<string[]> reading = Task.WhenAll(process.StandardOutput.ReadToEndAsync(Token), process.StandardError.ReadToEndAsync(Token));
            string[] output = await reading.WaitAsync(TimeSpan.FromMinutes(10), Token);
            await process.WaitForExitAsync(Token);

            Assert.True(process.ExitCode == 0, output[1]);
            Assert.Matches(@"(?s)seed is 7.*command \| node.*http \| Minimal API \| \d.*import \| tool \| COPY \| \d.*failover \| test", output[0]);
            Assert.Empty(Directory.EnumerateDirectories(directory.Path, "dike-*"));
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    private static Cell CellOf(string feature, int keys, double seconds, bool isPerKey = false) =>
        new(feature, Side.Client, "PostgreSQL", 100, IsOnDisk: false, keys, seconds, Peer: 1) { IsPerKey = isPerKey };
}
