using System.Diagnostics;
using System.Text.Json;

namespace Dike.EndToEnd.Tests;

/// <summary>Node processes that are killed under load, for a few seconds. docs/internals/verification.md says how to do it for minutes.</summary>
public sealed class KillTests
{
    private static readonly TimeSpan Bound = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task Kill_OneNodeTwiceThenAllAtOnce_LosesNothingThatWasAnswered()
    {
        Tier.FullOnly();
        using var directory = new TemporaryDirectory();
        using Process process = BenchmarkProcess.Start(directory, "kill", "--cycles", "3", "--all-every", "3", "--commands", "100", "--callers", "8", "--json");

        string error = await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken).WaitAsync(Bound, TestContext.Current.CancellationToken);
        string output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.True(process.ExitCode == 0, error);
        using var document = JsonDocument.Parse(output);
        JsonElement result = document.RootElement;

        // All are killed once more before the final check.
        Assert.Equal(2, result.GetProperty("killsOfAll").GetInt32());
        Assert.Equal(8, result.GetProperty("kills").GetInt32() - result.GetProperty("killsDuringStart").GetInt32());
        Assert.InRange(result.GetProperty("calls").GetProperty("acknowledged").GetInt32(), 400, int.MaxValue);
        Assert.Equal(12, result.GetProperty("replicasCompared").GetInt32());
        Assert.Empty(Directory.EnumerateFileSystemEntries(directory.Path, "dike-kill-*"));
    }
}
