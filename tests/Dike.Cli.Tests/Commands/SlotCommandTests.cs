using System.Text.Json;
using Dike.Node;
using Dike.Testing.Simulation;

namespace Dike.Cli.Tests.Commands;

public sealed class SlotCommandTests
{
    [Fact]
    public async Task Skip_AppliedCommand_SaysWhatItWasAndRefuses()
    {
        using var cli = new RecordedCommandLine();
        await using DikeNode node = await StartAsync(cli);
        string slot = await AddAsync(node);

        int code = await cli.RunAsync("skip", "--node", node.Address, "1", slot);

        Assert.True(code == ExitCode.Failed, cli.Output + cli.Error);
        Assert.Contains($"Slot {slot} of group 1: simulated.Add on key 'k'", cli.Output, StringComparison.Ordinal);
        Assert.Contains($"has applied slot {slot}", cli.Error, StringComparison.Ordinal);
        Assert.Equal(8, await node.Client.SimulatedMachine("k").AddAsync(1, TestContext.Current.CancellationToken));

        using var json = new RecordedCommandLine();
        Assert.Equal(ExitCode.Failed, await json.RunAsync("skip", "--node", node.Address, "1", slot, "--json"));
        using JsonDocument document = JsonDocument.Parse(json.Output);
        Assert.False(document.RootElement.GetProperty("isDone").GetBoolean());
    }

    [SlowFact]
    public async Task Run_NotPossible_FailsWithTheReason()
    {
        using var cli = new RecordedCommandLine();
        await using DikeNode node = await StartAsync(cli);

        Assert.Equal(ExitCode.Failed, await cli.RunAsync("skip", "--node", node.Address, "0", "1"));
        Assert.Contains("Slot 1 holds the entry of kind EpochStart, no command.", cli.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Failed, await cli.RunAsync("retry", "--node", node.Address, "0", "1", "--timeout", "1", "--json"));
        using JsonDocument document = JsonDocument.Parse(cli.Output);
        Assert.Contains("Slot 1 is not in quarantine here", document.RootElement.GetProperty("error").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("skip 1 1", "--node")]
    [InlineData("skip --node nowhere:0 1 1", "is 'nowhere:0': give host:port")]
    [InlineData("skip --node a:1 one 1", "GROUP one: expected a whole number from 0")]
    [InlineData("retry --node a:1 1 0", "SLOT 0: expected a whole number from 1")]
    public async Task Run_WrongUsage_SaysWhatIsRight(string arguments, string expected)
    {
        using var cli = new RecordedCommandLine();

        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync(arguments.Split(' ')));

        Assert.Contains(expected, cli.Error, StringComparison.Ordinal);
    }

    private static async Task<DikeNode> StartAsync(RecordedCommandLine cli)
    {
        var options = new DikeNodeOptions
        {
            Node = { Name = "a", Listen = "127.0.0.1:0", DataDirectory = cli.PathOf("node") },
            Client = { Timeout = TimeSpan.FromSeconds(60) },
            OpenStore = SmallJournal.Open,

            // After half a second of quiet, a snapshot would cover the slot, which could then not be described.
            SavesAtRest = false,
        };
        options.StateMachines.Add<SimulatedMachine>();
        DikeNode node = await DikeNode.StartAsync(options, TestContext.Current.CancellationToken);
        await node.Client.Admin.CreateRingAsync("simulated", 1, 1, cancellationToken: TestContext.Current.CancellationToken);
        return node;
    }

    /// <summary>Sends a command and returns its slot.</summary>
    private static async Task<string> AddAsync(DikeNode node)
    {
        await node.Client.SimulatedMachine("k").AddAsync(7);
        for (int slot = 1; ; slot++)
        {
            try
            {
                await node.Client.Admin.DescribeSlotAsync(1, slot, TestContext.Current.CancellationToken);
                return slot.ToString(System.Globalization.CultureInfo.InvariantCulture);
            }
            catch (CommandRejectedException refused) when (refused.Message.Contains("no command", StringComparison.Ordinal))
            {
                // The first entries of a log are the group's own.
            }
        }
    }
}
