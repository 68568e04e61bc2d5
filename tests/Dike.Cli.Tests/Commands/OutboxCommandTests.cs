using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;

namespace Dike.Cli.Tests.Commands;

[StateMachine]
internal sealed partial class Courier
{
    private int _count;

    [Command]
    public void Post(string ring, CommandContext context) => context.Send<Courier>("to", ring).Take(++_count);

    [Command]
    public Reply Take(int count) => count > _count ? Reply.Reject("too-many") : Reply.Done;
}

public sealed class OutboxCommandTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("either one ID", "discard", "--dead-letters")]
    [InlineData("either one ID", "retry", "1-5", "--ring", "a")]
    [InlineData("Say what to discard", "discard", "--all")]
    [InlineData("not an ID", "discard", "1-0")]
    [InlineData("needs the name", "discard", "--all", "--messages", "--peer", "")]
    public async Task UnclearSelection_IsRefused(string message, params string[] arguments)
    {
        using var cli = new RecordedCommandLine();

        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync(["outbox", .. arguments]));
        Assert.Matches(message, cli.Error);
    }

    [SlowFact]
    public async Task StuckMessages_ShowInListStatusAndMetrics_AndCanBeDiscarded()
    {
        using var cli = new RecordedCommandLine();
        await using var nodes = new ThreeNodes(cli) { Configure = node => node.StateMachines.Add<Courier>() };
        await nodes.StartAsync();
        await nodes.Client.Admin.CreateRingAsync("Courier", 1, 3, cancellationToken: Token);
        await RunAsync(ExitCode.Done, "applied the order: 1", "outbox", "pause");
        await nodes.Client.Courier("a\n\e[2J").PostAsync("nowhere", Token);
        await nodes.Client.Courier("b").PostAsync("Courier", Token);

        await RunAsync(ExitCode.Done, "messages 1, effects 0, dead letters 1, oldest .*outbox resume.*no ring 'nowhere'", "status");
        await RunAsync(ExitCode.Done, @"message Take from Courier 'a[^\n\e]+2J' to nowhere 'to', age", "outbox", "list");
        Assert.All(
            ["messages", "dead_letters", "paused", "failing"],
            name => Assert.True(SpinWait.SpinUntil(() => Gauge($"dike.outbox.{name}") == 1, TimeSpan.FromSeconds(30)), name));

        string json = await RunAsync(ExitCode.Done, "\"kind\": \"Message\"", "outbox", "list", "--messages", "--json");
        string id = JsonNode.Parse(json)!["entries"]![0]!["id"]!.GetValue<string>();
        await RunAsync(ExitCode.Done, "retried: 1", "outbox", "retry", id);
        await RunAsync(ExitCode.Done, "discarded: 1", "outbox", "discard", "--all", "--dead-letters");
        await RunAsync(ExitCode.Done, "\"entries\": 1", "outbox", "discard", id, "--json");
        await RunAsync(ExitCode.Failed, "No pending entry", "outbox", "discard", id);
        await RunAsync(ExitCode.Done, "resumed", "outbox", "resume", "--ring", "Courier");
        await RunAsync(ExitCode.Done, "^Entries: 0", "outbox", "list");

        Task<string> RunAsync(int code, string pattern, params string[] arguments) =>
            UntilAsync(code, pattern, [.. arguments, "--node", nodes.AddressOfOneThatRuns]);
    }

    /// <summary>Repeats a verb, because status is sampled and a new cluster takes a moment to reach its feature level.</summary>
    internal static async Task<string> UntilAsync(int code, string pattern, string[] arguments)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            using var cli = new RecordedCommandLine();
            if (await cli.RunAsync(arguments) == code && Record.Exception(() => Assert.Matches(pattern, cli.Output)) is null)
            {
                return cli.Output;
            }

            Assert.True(TimeProvider.System.GetElapsedTime(start) < TimeSpan.FromSeconds(30), $"{pattern}: {cli.Output}{cli.Error}");
        }
    }

    internal static long Gauge(string name, string ring = "Courier")
    {
        long sum = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, own) =>
        {
            if (instrument.Name == name)
            {
                own.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => sum += tags is [_, { Value: string own }, ..] && own == ring ? value : 0);
        listener.Start();
        listener.RecordObservableInstruments();
        return sum;
    }
}
