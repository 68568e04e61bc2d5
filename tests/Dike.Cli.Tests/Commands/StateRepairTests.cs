using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Dike.Tests.Stuck;

namespace Dike.Cli.Tests.Commands;

public sealed class StateRepairTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SlowFact]
    public async Task ShownCommands_PastedIntoAShell_RepairTheKey()
    {
        Assert.SkipUnless(File.Exists("/bin/bash"), "Needs bash.");
        using var files = new RecordedCommandLine();
        await using ThreeNodes nodes = await StartAsync(files);
        string[] keys = ["retry", "o'brien & sön; #1", "a \"b\" $HOME\\!\nc", "--json", "@ann"];
        foreach ((int index, string key) in keys.Index())
        {
            string item = $"item{index}";
            await nodes.Client.WebOrder(key).PlaceAsync("ann", item, Token);
            await nodes.Client.WebOrder(key).AddGiftAsync(item, Token);
            await nodes.Client.WebOrder(key).StartFulfilAsync(item, Token);
            string stuck = await UntilAsync(nodes, key, "(?s)OrderPlaced.*repeats 0 9.*Reserve.*failed.*Run it again.*Resume it");
            TestContext.Current.TestOutputHelper?.WriteLine(stuck);
            await nodes.Client.Inventory(item).RestockAsync(3, Token);

            await PasteAsync(stuck, "Run it again: ");
            await PasteAsync(stuck, "Resume it: ");

            string moving = await UntilAsync(nodes, key, "(?s)waits for effect Ship.*carrier answered 503.*Retry it now");
            Assert.DoesNotMatch("Run it again|Resume it", moving);
            Assert.Equal(0, await nodes.Client.Inventory(item).LeftAsync(Token));
        }
    }

    [Fact]
    public async Task NodeThatDoesNotKnowTheRingsYet_IsWaitedFor()
    {
        using var cli = new RecordedCommandLine();
        await using ThreeNodes nodes = await StartAsync(cli);
        await nodes.Client.Inventory("pen").RestockAsync(3, Token);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(index => nodes.StopAsync(index).AsTask()));
        await nodes.StartAsync(0);

        Task<int> reading = cli.RunAsync("state", "Inventory", "pen", "--node", nodes.AddressOf(0), "--timeout", "60");
        await nodes.StartAsync(1);

        Assert.True(await reading == ExitCode.Done, cli.Error);
    }

    private static async Task<ThreeNodes> StartAsync(RecordedCommandLine files)
    {
        var nodes = new ThreeNodes(files)
        {
            Configure = node =>
            {
                node.Access.ShowData = true;
                node.StateMachines.Add<WebOrder>(ring => ring.Partitions = 2).Add<Inventory>(ring => ring.Partitions = 1);
            },
        };
        await nodes.StartAsync();
        return nodes;
    }

    private static async Task<string> UntilAsync(ThreeNodes nodes, string key, string pattern)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            using var cli = new RecordedCommandLine();
            int code = await cli.RunAsync("state", "--node", nodes.AddressOfOneThatRuns, "--timeout", "60", "--", "WebOrder", key);
            Assert.True(code == ExitCode.Done, cli.Error);
            Assert.Equal("ann", (string?)JsonNode.Parse(cli.Output)!["_customer"]);
            if (Record.Exception(() => Assert.Matches(pattern, cli.Error)) is null)
            {
                return cli.Error;
            }

            Assert.True(TimeProvider.System.GetElapsedTime(start) < TimeSpan.FromSeconds(60), $"{pattern}: {cli.Error}");
        }
    }

    /// <summary>The shell splits the line, and the tool then runs in this process.</summary>
    private static async Task PasteAsync(string report, string label)
    {
        string line = report.Split(label)[1].Split('\n')[0];
        using Process shell = Process.Start(new ProcessStartInfo("/bin/bash", ["-c", """dike() { printf '%s\0' "$@"; }; """ + line])
        {
            RedirectStandardOutput = true,
            StandardOutputEncoding = Encoding.UTF8,
        })!;
        string[] arguments = (await shell.StandardOutput.ReadToEndAsync(Token)).Split('\0')[..^1];
        using var cli = new RecordedCommandLine();
        Assert.True(await cli.RunAsync(arguments) == ExitCode.Done, line + cli.Output + cli.Error);
    }
}
