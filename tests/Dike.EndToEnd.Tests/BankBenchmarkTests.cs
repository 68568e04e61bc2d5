using System.Diagnostics;
using Dike.Benchmarks;
using Dike.Benchmarks.Banking;

namespace Dike.EndToEnd.Tests;

/// <summary>The comparison with PostgreSQL: its arithmetic, its audit, and short runs.</summary>
public sealed class BankBenchmarkTests
{
    private static readonly Workload Transfers = Workload.All.Single(workload => workload.Name == "transfers");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void PgbenchLog_FirstSecondAndFailures_DoNotCountAsCalls()
    {
        OrderedDictionary<string, double> measures = PgbenchLog.Measure(
            ["0 1 9000 0 100 500000", "0 2 300 0 103 500000", "1 1 100 0 101 600000", "1 2 failed 0 102 0", "1 3 200 0 102 7"]);

        Assert.Equal((1.5, 200, 300, 1), (measures["ops_s"], measures["p50_us"], measures["p99_us"], measures["aborts"]));
    }

    [Fact]
    public async Task Tables_TwoSystems_HaveTheRatioOfAdjacentRuns()
    {
        IBank[] banks = [new FakeBank("A", [100, 600, 300]), new FakeBank("B", [400, 200, 600])];

        BankRow row = await new BankComparison(1, 3, 0).MeasureAsync(Transfers, banks, Token);

        Assert.Contains("| 300 (100–600) | 400 (200–600) | 0.50 (0.25–3.00) |", BankTables.Of([row]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Transfers_MoneyIsLost_FailTheBenchmark()
    {
        BenchmarkException error = await Assert.ThrowsAsync<BenchmarkException>(
            () => new BankComparison(1, 1, 0).MeasureAsync(Transfers, [new FakeBank("A", [100], lossPerRun: 1)], Token));

        Assert.Contains("in A from 10 to 9", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Compare_PostgresIsMissing_SaysWhatToInstall()
    {
        using var directory = new TemporaryDirectory();

        (int code, _, string errors) = await RunAsync(directory, "--postgres", directory.Path);

        Assert.Equal(2, code);
        Assert.Contains("apt-get install postgresql", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dike")]
    [InlineData("dike postgres")]
    public async Task Compare_ShortRun_HasItsFiguresAndLeavesNothing(string systems)
    {
        Tier.FullOnly();
        Assert.SkipUnless(systems == "dike" || (OperatingSystem.IsLinux() && PostgresPrograms.Find(null) is not null), "Needs PostgreSQL.");
        using var directory = new TemporaryDirectory();
        if (OperatingSystem.IsLinux())
        {
            // Under root, PostgreSQL runs as another user.
            File.SetUnixFileMode(directory.Path, File.GetUnixFileMode(directory.Path) | UnixFileMode.OtherExecute);
        }

        (int code, string tables, string errors) = await RunAsync(
            directory, $"--systems {systems} --only messages transfers-keyed --accounts 1000 --runs 1 --warm-up 0".Split(' '));

        Assert.True(code == 0, errors);
        Assert.Matches(@"(?s)by message \| 1,000 \| \d.*idempotency keys \| 1,000 \| \d.*Allocated", tables);
        Assert.Equal(systems != "dike", tables.Contains("| Dike / PostgreSQL |", StringComparison.Ordinal));
        Assert.Empty(Directory.EnumerateFileSystemEntries(directory.Path, "dike-benchmark-*"));
    }

    private static async Task<(int Code, string Output, string Errors)> RunAsync(TemporaryDirectory directory, params string[] options)
    {
        using Process process = BenchmarkProcess.Start(directory, ["compare", "bank", .. options]);
        try
        {
            Task<string[]> output = Task.WhenAll(process.StandardOutput.ReadToEndAsync(Token), process.StandardError.ReadToEndAsync(Token));
            await process.WaitForExitAsync(Token).WaitAsync(TimeSpan.FromMinutes(5), Token);
            return (process.ExitCode, (await output)[0], (await output)[1]);
        }
        finally
        {
            process.Kill();
        }
    }

    private sealed class FakeBank(string name, double[] perSecond, long lossPerRun = 0) : IBank
    {
        private int _runs;

        public string Name => name;

        public Task OpenAsync(int accounts, CancellationToken token) => Task.CompletedTask;

        public Task WarmUpAsync(Workload workload, int maxSeconds, CancellationToken token) => Task.CompletedTask;

        public Task<OrderedDictionary<string, double>> RunAsync(Workload workload, int seconds, CancellationToken token) => Task.FromResult(
            new OrderedDictionary<string, double> { ["ops_s"] = perSecond[_runs++], ["p50_us"] = 1, ["p99_us"] = 2, ["errors"] = 0, ["aborts"] = 0 });

        public Task<long> TotalAsync(CancellationToken token) => Task.FromResult(10 - (_runs * lossPerRun));

        public async Task<double> IdleDuringAsync(Func<Task> turn, CancellationToken token)
        {
            await turn();
            return 0;
        }
    }
}
