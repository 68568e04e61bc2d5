using System.Text.Json;
using System.Text.RegularExpressions;
using Dike.Testing.Simulation;

namespace Dike.Cli.Tests.Commands;

/// <summary>Three nodes whose groups do not wait for their syncs: one is gone, one has forgotten what it can, and the third may not know everything.</summary>
public sealed partial class GoOnCommandTests
{
    [SlowFact]
    public async Task GoOn_AGroupWaitsForAMissingMember_SaysWhatMayBeLostAndHasItGoOn()
    {
        using var cli = new RecordedCommandLine();
        await using var nodes = new ThreeNodes(cli);
        await nodes.StartAsync();
        await nodes.Client.Admin.CreateRingAsync("simulated", 1, 3, cancellationToken: TestContext.Current.CancellationToken);
        Assert.Equal(7, await nodes.Client.SimulatedMachine("k").AddAsync(7, cancellationToken: TestContext.Current.CancellationToken));
        int gone = await nodes.AbortLeaderAsync();
        Assert.Equal(8, await nodes.Client.SimulatedMachine("k").AddAsync(1, cancellationToken: TestContext.Current.CancellationToken));
        await nodes.StartAsync(await nodes.AbortLeaderAsync());
        string address = nodes.AddressOfOneThatRuns;

        string loss = await SaidAsync("go-on", "--unsafe", "--node", address, "1");
        Assert.Contains($"Missing: node-{gone}. What only they hold would be lost", loss, StringComparison.Ordinal);
        Assert.Contains("Nothing was changed.", loss, StringComparison.Ordinal);
        string[] command = OrderIn().Match(loss).Groups[1].Value.Split(' ');

        string done = await SaidAsync(command);
        Assert.Contains("The group goes on, led by node", done, StringComparison.Ordinal);
        Assert.Equal(9, await nodes.Client.SimulatedMachine("k").AddAsync(1, cancellationToken: TestContext.Current.CancellationToken));

        using var again = new RecordedCommandLine();
        Assert.Equal(ExitCode.Failed, await again.RunAsync([.. command, "--json"]));
        using JsonDocument document = JsonDocument.Parse(again.Output);
        Assert.Contains("leads the group", document.RootElement.GetProperty("error").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("go-on --node a:1 1", "answered commands included. If that is what you want, say --unsafe.")]
    [InlineData("go-on --unsafe --node a:1 1 -1", "SLOT -1: expected a whole number from 0")]
    public async Task Run_WrongUsage_SaysWhatIsRight(string arguments, string expected)
    {
        using var cli = new RecordedCommandLine();

        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync(arguments.Split(' ')));

        Assert.Contains(expected, cli.Error, StringComparison.Ordinal);
    }

    [GeneratedRegex("'dike (go-on [^']+)'")]
    private static partial Regex OrderIn();

    /// <summary>The nodes need a moment to see who is missing, and that nobody leads.</summary>
    private static Task<string> SaidAsync(params string[] arguments) => ThreeNodes.RunUntilAsync((code, _) => code == ExitCode.Done, arguments);
}
