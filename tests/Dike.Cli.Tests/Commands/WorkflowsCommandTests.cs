using System.Text.Json.Nodes;
using Dike.Workflows;

namespace Dike.Cli.Tests.Commands;

[StateMachine]
internal sealed partial class Shipment
{
    [Workflow]
    private static async WorkflowTask Ship(WorkflowContext<Shipment> flow)
    {
        flow.Progress = "packed";
        if (flow.Patched("label"))
        {
            await flow.Start().Label();
        }

        if (flow.Key == "bug")
        {
            throw new InvalidOperationException("no\naddress");
        }

        await flow.DelayUntil(flow.Time.AddDays(30));
    }

    [Workflow(Retired = true)]
    private static async WorkflowTask ShipByPost(WorkflowContext<Shipment> flow) => await flow.Start().Label();

    [Effect]
    private static Task Label(EffectContext effect) => effect.Key == "@stuck" ? throw new IOException("out of paper") : Task.CompletedTask;
}

public sealed class WorkflowsCommandTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("one of: not-started, running", "list", "--status", "3")]
    [InlineData("one of: wait, abandon, terminate", "cancel", "Shipment", "a", "--mode", "now")]
    public async Task UnknownChoice_IsRefused(string message, params string[] arguments)
    {
        using var cli = new RecordedCommandLine();

        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync(["workflows", .. arguments]));
        Assert.Matches(message, cli.Error);
    }

    [SlowFact]
    public async Task Instances_AreListedShownRetriedAndCancelled()
    {
        using var cli = new RecordedCommandLine();
        await using var nodes = new ThreeNodes(cli) { Configure = node => node.StateMachines.Add<Shipment>().Add<Courier>() };
        await nodes.StartAsync();
        await UntilAsync("No ring has a workflow", "list");
        await nodes.Client.Admin.CreateRingAsync("Shipment", 2, 3, cancellationToken: Token);
        await Task.WhenAll(((string[])["asleep", "@stuck", "bug"]).Select(key => nodes.Client.Shipment(key).StartShipAsync(Token)));

        await UntilAsync(@"^Shipment 'bug'  failed, .*no.+address\s+Shipment: not-started 0, running 2, .*failed 1", "list", "--status", "failed");
        await UntilAsync(@"(?s)code \w{8},.*waits for delay.*packed.*1  effect Label  succeeded.*2  delay .*until \d", "show", "shipment", "asleep");
        await UntilAsync("(?s)waits for effect Label.*attempts.*out of paper", "show", "Shipment", "@stuck");
        await UntilAsync(@"(?s)""outcome"": ""Pending"".*""outbox"": \[\]", "show", "Shipment", "asleep", "--json");
        JsonNode list = JsonNode.Parse(await UntilAsync("", "list", "Shipment", "--limit", "1", "--json"))!;
        Assert.Equal((1, 2, 2), (list["instances"]!.AsArray().Count, (int)list["omitted"]!, (int)list["counts"]!["Shipment"]!["Running"]!));

        string assembly = typeof(Shipment).Assembly.Location;
        await UntilAsync(@"^The retired ShipByPost can go\.\s+The patch ""label"" can go\.", "unused", "Shipment", assembly);
        await UntilAsync(@"(?s)""kind"": ""patch"".*""instances"": 0", "unused", "Shipment", assembly, "--json");
        await RefuseAsync(ExitCode.WrongUsage, "holds no contracts", "unused", "Shipment", typeof(Assert).Assembly.Location);

        await RefuseAsync(ExitCode.WrongUsage, @"Courier has no \[Workflow\]", "list", "Courier");
        await RefuseAsync(ExitCode.Failed, "'other'  not-started", "show", "Shipment", "other");
        await RefuseAsync(ExitCode.Failed, "would fail again", "retry", "Shipment", "bug");
        await UntilAsync("'bug'", "retry", "Shipment", "bug", "--from-start");
        await UntilAsync("running, cancel requested|cancelled", "cancel", "Shipment", "@stuck");
        await UntilAsync(@"""phase"": ""Cancelled""", "cancel", "Shipment", "@stuck", "--mode", "abandon", "--json");
        await UntilAsync("KeepFor now applies to 1 instances", "expire", "Shipment");

        string[] LineOf(string[] arguments) => ["workflows", .. arguments, "--node", nodes.AddressOfOneThatRuns];

        async Task<string> UntilAsync(string pattern, params string[] arguments)
        {
            string output = await OutboxCommandTests.UntilAsync(ExitCode.Done, pattern, LineOf(arguments));
            TestContext.Current.TestOutputHelper?.WriteLine(output);
            return output;
        }

        async Task RefuseAsync(int code, string pattern, params string[] arguments)
        {
            using var own = new RecordedCommandLine();
            Assert.Equal(code, await own.RunAsync(LineOf(arguments)));
            Assert.Matches(pattern, own.Output + own.Error);
        }
    }
}
