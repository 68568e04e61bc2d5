using System.Diagnostics;
using System.Text.Json;

namespace Dike.EndToEnd.Tests;

/// <summary>Node processes join and leave under load. The program fails if a command is lost or doubled, or the cluster ends up uneven.</summary>
[Collection(nameof(WholeMachine))]
public sealed class ScaleTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Scale_OneNodeJoinsWhileAnotherRestarts_AnswersEveryCallAndReplicasAgree()
    {
        Tier.FullOnly();
        Dictionary<string, double> figures = await RunAsync("join-restart", "--partitions", "8");

        Assert.Equal((50 * 300, 0, 24), (figures["calls"], figures["calls_failed"], figures["replicas_equal"]));
    }

    [Fact]
    public async Task Scale_ThreeToSevenToThreeWithKills_LosesNothingAndKeepsTheFirstClient()
    {
        Tier.FullOnly();
        Dictionary<string, double> figures = await RunAsync("turnover", "--partitions", "48", "--callers", "8");

        Assert.Equal((0, 0, 144), (figures["founders_left"], figures["calls_failed"], figures["replicas_equal"]));
    }

    [Fact]
    public async Task Scale_Join_MovesFewReplicas()
    {
        Tier.FullOnly();
        Dictionary<string, double> figures = await RunAsync("join", "--partitions", "8", "--callers", "2", "--seconds", "0.5", "--runs", "1");

        Assert.InRange(figures["replicas_moved"], 6, 7);
    }

    private static async Task<Dictionary<string, double>> RunAsync(params string[] arguments)
    {
        using var directory = new TemporaryDirectory();
        using Process process = BenchmarkProcess.Start(directory, ["scale", .. arguments, "--json"]);
        try
        {
            Task<string> output = process.StandardOutput.ReadToEndAsync(Token);
            string error = await process.StandardError.ReadToEndAsync(Token).WaitAsync(TimeSpan.FromMinutes(5), Token);
            await process.WaitForExitAsync(Token);

            Assert.True(process.ExitCode == 0, error);
            using var document = JsonDocument.Parse(await output);
            return document.RootElement.GetProperty("figures").EnumerateArray()
                .ToDictionary(figure => figure.GetProperty("metric").GetString()!, figure => figure.GetProperty("median").GetDouble());
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }
}
