using System.Text.Json;
using Dike.Cli;
using Dike.Testing.Measures;
using Dike.Testing.Simulation;

namespace Dike.Testing.Tests.Tool;

public sealed class SimulateFiguresTests
{
    private static readonly Measured Example = new(
        [new RecoveryMeasure("leader-crash", 3, 200, 612, 1_204, 1.224, 2.408, 200)],
        [new StabilityMeasure(5, 704, 2.35, 123_456, 0)],
        new HeapMeasure(10, 360_000, 10_240, 10_445),
        [new IdleMeasure(1, 120, 7_080, 0, new ReconnectMeasure(6_000, 31, 2_222, 0, 61)), new IdleMeasure(10_000, 120, 7_080, 0, new ReconnectMeasure(4_444_444, 44, 3_333_333, 0, 77))]);

    [Fact]
    public async Task RunAsync_Figures_ShowsEveryMeasureAndTheVerdict()
    {
        using var cli = new RecordedSimulator(NoSeed)
        {
            Measure = (options, progress) =>
            {
                progress($"{options.RecoveryRuns} runs on {options.Parallel} cores");
                return Example;
            },
        };

        int code = await cli.RunAsync("--figures", "--parallel", "3");

        Assert.Equal(ExitCode.Done, code);
        Assert.Equal("measuring: 200 runs on 3 cores\n", cli.Error);
        Assert.All(["leader-crash", "1,204", "2.41", "704", "123,456", "2.00 %", "10,000", "7,080.0", "10,000 groups", "3,333,333", "4,444,444", "All goals are met"], text => Assert.Contains(text, cli.Output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task RunAsync_FiguresThatMissAGoal_Fails()
    {
        using var cli = new RecordedSimulator(NoSeed) { Measure = (_, _) => Example with { Heap = new HeapMeasure(10, 1, 100, 106) } };

        int code = await cli.RunAsync("--figures");

        Assert.Equal(ExitCode.Failed, code);
        Assert.Contains("A goal is missed", cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunAsync_FiguresAsJson_OneDocument()
    {
        using var cli = new RecordedSimulator(NoSeed) { Measure = (_, _) => Example };

        int code = await cli.RunAsync("--figures", "--json");

        Assert.Equal(ExitCode.Done, code);
        using var document = JsonDocument.Parse(cli.Output);
        Assert.True(document.RootElement.GetProperty("isMet").GetBoolean());
        Assert.Equal(2.408, document.RootElement.GetProperty("recovery")[0].GetProperty("p100Timeouts").GetDouble());
        Assert.Equal(0, document.RootElement.GetProperty("stability")[0].GetProperty("leaderChangesPerHour").GetDouble());
        Assert.Equal(10_445, document.RootElement.GetProperty("heap").GetProperty("bytesAfter").GetInt64());
        Assert.Equal(10_000, document.RootElement.GetProperty("idle")[1].GetProperty("groups").GetInt32());
        Assert.Equal(3_333_333, document.RootElement.GetProperty("idle")[1].GetProperty("reconnect").GetProperty("bytes").GetInt64());
    }

    [Fact]
    public async Task RunAsync_ClusterThatDidWhatItMustNot_SaysSoAndFails()
    {
        using var cli = new RecordedSimulator(NoSeed) { Measure = (_, _) => throw new MeasurementFailedException("seed 3: two leaders") };

        int code = await cli.RunAsync("--figures");

        Assert.Equal(ExitCode.Failed, code);
        Assert.Equal("Nothing was measured: seed 3: two leaders\n", cli.Error);
        Assert.Empty(cli.Output);
    }

    [Theory]
    [InlineData("--seeds 5", "--seeds")]
    [InlineData("--keep-going", "--keep-going")]
    [InlineData("--trace t", "--trace")]
    public async Task RunAsync_FiguresAndSeeds_IsRefused(string options, string option)
    {
        using var cli = new RecordedSimulator(NoSeed);

        int code = await cli.RunAsync(["--figures", .. options.Split(' ')]);

        Assert.Equal(ExitCode.WrongUsage, code);
        Assert.Contains($"leave {option} out", cli.Error, StringComparison.Ordinal);
    }

    private static string? NoSeed(FaultPlan plan) => throw new InvalidOperationException("a seed was run");
}
