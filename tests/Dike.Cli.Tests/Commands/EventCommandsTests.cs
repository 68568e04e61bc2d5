using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Dike.Cli.Commands;
using Dike.Node;
using Dike.Testing.Tests.Cli;

namespace Dike.Cli.Tests.Commands;

public sealed class EventCommandsTests(KioskNode node) : IClassFixture<KioskNode>
{
    private static readonly TimeSpan Bound = TimeSpan.FromMinutes(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(2, "no query 'Stock'.*\nquery Value", "shop", "watch Kiosk k Stock 1")]
    [InlineData(2, "price: expected Int32", "shop", "watch Kiosk k Value x")]
    [InlineData(2, "no ring 'Kiosks'", "shop", "events Kiosks")]
    [InlineData(2, "no option '--nofollow'", "shop", "events Kiosk --nofollow")]
    [InlineData(2, "excludes", "shop", "events Kiosk --from-now --cursor x")]
    [InlineData(2, "from 1 to", "shop", "events Kiosk --count 0")]
    [InlineData(1, "damaged.*\n.*--from-now", "shop", "events Kiosk --cursor x")]
    [InlineData(1, "rule forbids", "shop", "watch Kiosk secret Value 1")]
    [InlineData(1, "rule forbids", "shop", "events Kiosk secret")]
    [InlineData(1, "role Admin", "shop", "consumers pause audit")]
    [InlineData(1, "no consumer 'adit'", "ops", "consumers pause adit")]
    [InlineData(2, "Add --yes", "ops", "consumers remove audit")]
    [InlineData(2, "--event", "ops", "consumers skip audit --event 1")]
    [InlineData(2, "--to", "ops", "consumers rewind audit")]
    [InlineData(2, "with its zone", "ops", "consumers rewind audit --to 2027-01-31T09:00:00")]
    [InlineData(2, "with its zone", "ops", "consumers rewind audit --to 09:00:00")]
    [InlineData(1, "not paused", "ops", "consumers rewind audit --to oldest --ring Kiosk")]
    [InlineData(1, "not paused", "ops", "consumers rewind audit --to 2027-01-31T09:00:00Z --ring Kiosk")]
    [InlineData(1, "not paused", "ops", "consumers rewind audit --to 2027-01-31T09:00:00.5+01:00 --ring Kiosk")]
    public async Task Refusal_SaysWhy(int code, string message, string caller, string line) =>
        Assert.Matches(message, await RunAsync(code, caller, line.Split(' ')));

    [Fact]
    public async Task HostRule_SeesWatchesAsQueries_AndFeedsAsEvents()
    {
        await using DikeClient guest = await node.ConnectAsync("guest");
        (Func<Task> Call, string Method, string? Key, string? Prefix)[] cases =
        [
            (() => guest.Kiosk("a").WatchValueAsync(1, Token).FirstAsync(Token).AsTask(), "Value", "a", null),
            (() => guest.KioskEvents("b").StartFromAsync(kiosk => kiosk.ValueAsync(1, Token)), "Value", "b", null),
            (() => guest.KioskEvents("c").ReadAsync(null, Token).FirstAsync(Token).AsTask(), AccessRequest.Events, "c", null),
            (() => guest.KioskEvents().ReadAsync(null, Token).FirstAsync(Token).AsTask(), AccessRequest.Events, null, ""),
        ];
        var read = new AccessRequest { Caller = "guest", Role = DikeRole.Client, Machine = "Kiosk", Ring = "Kiosk", IsQuery = true };

        foreach ((Func<Task> call, string method, string? key, string? prefix) in cases)
        {
            await Assert.ThrowsAsync<DikeAccessDeniedException>(call);
            Assert.Equal(read with { Method = method, Key = key, Prefix = prefix }, node.Judged.Last(request => request.Caller == "guest"));
        }
    }

    [Fact]
    public async Task Events_AgreeWithTheGeneratedClient_AndContinueFromALine()
    {
        await node.Client.Kiosk("@a\n").StockAsync(1, Token);
        await node.Client.Kiosk("@a\n").StockAsync(2, Token);
        DikeEvent first = await node.Client.KioskEvents("@a\n").ReadAsync(null, Token).FirstAsync(Token);

        Assert.Equal(
            $$"""{"ring":"Kiosk","key":"@a\n","type":"Stocked","time":"{{first.Time.UtcDateTime:O}}","id":"{{first.Id}}","""
            + $$$""" "sequence":"{{{first.Sequence}}}","cursor":"{{{first.Cursor}}}","data":{"Count":1}}""".TrimStart(),
            await RunAsync(0, "shop", "events", "Kiosk", "@a\n", "--count", "1"));
        Assert.Matches("^.*\"Count\":2}}$", await RunAsync(0, "shop", "events", "Kiosk", "@a\n", "--cursor", first.Cursor, "--no-follow"));
        Assert.Equal(
            await node.Client.KioskEvents().ReadHistoryAsync(null, Token).CountAsync(Token),
            (await RunAsync(0, "shop", "events", "Kiosk", "--no-follow")).Split('\n').Length);

        Task<string> later = RunAsync(0, "shop", "events", "Kiosk", "--from-now", "--count", "1");
        await StockUntilAsync("later", later);
        Assert.Matches("\"key\":\"later\"", await later);
    }

    [SlowFact]
    public async Task DeployInMidWatch_PrintsTheNewLayout_AndAnInterruptEndsCleanly()
    {
        await using var own = new KioskNode();
        await own.InitializeAsync();
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(Token);
        await using LineWriter values = new(), events = new();
        await own.Client.Kiosk("k").StockAsync(2, Token);
        Task<int>[] runs = [Start(values, "watch", "Kiosk", "k", "value", "5"), Start(events, "events", "Kiosk", "k")];
        Assert.Equal("""{"ring":"Kiosk","key":"k","query":"Value","value":{"Count":2,"Total":10}}""", await values.NextAsync());
        Assert.Matches("""{"Count":2}}$""", await events.NextAsync());

        await own.DeployAsync<KioskWithTax>();

        Assert.Matches("""{"Total":10,"Vat":7}}$""", await values.NextAsync());
        await own.Client.KioskWithTax("k").StockAsync(1, Token);
        Assert.Matches("""{"Total":15,"Vat":7}}$""", await values.NextAsync());
        Assert.Matches("""{"Aisle":"A","Count":1}}$""", await events.NextAsync());
        await interrupt.CancelAsync();
        Assert.All(await Task.WhenAll(runs), code => Assert.Equal(ExitCode.Done, code));

        Task<int> Start(LineWriter output, params string[] arguments)
        {
            var terminal = new Terminal(output, output, isOutputSeen: false, isErrorSeen: false);
            return new CommandLine(terminal, [new WatchCommand(terminal), new EventsCommand(terminal)])
                .RunAsync([.. arguments, .. own.As("shop")], interrupt.Token);
        }
    }

    [SlowFact]
    public async Task ClosedPipe_EndsTheProcessCleanly()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows hides a closed pipe.");
        string[] arguments = [typeof(Terminal).Assembly.Location, "watch", "Kiosk", "piped", "Value", "1", .. node.As("shop")];
        using Process tool = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
        try
        {
            Assert.Matches("\"Count\":0", await tool.StandardOutput.ReadLineAsync(Token).AsTask().WaitAsync(Bound, Token));
            tool.StandardOutput.Close();
            await StockUntilAsync("piped", tool.WaitForExitAsync(Token));
            Assert.Equal(ExitCode.Done, tool.ExitCode);
        }
        finally
        {
            tool.Kill();
        }
    }

    [SlowFact]
    public async Task ClosedPipe_FailsAnExport()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows hides a closed pipe.");
        string[] arguments = [typeof(Terminal).Assembly.Location, "export", "Kiosk", .. node.As("ops")];
        var start = new ProcessStartInfo("sh", ["-c", "read closed; exec dotnet \"$@\"", "sh", .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process tool = Process.Start(start)!;
        tool.StandardOutput.Close();
        tool.StandardInput.Close();

        Assert.Contains("the export is incomplete", await tool.StandardError.ReadToEndAsync(Token), StringComparison.Ordinal);
        await tool.WaitForExitAsync(Token);
        Assert.Equal(ExitCode.Failed, tool.ExitCode);
    }

    [SlowFact]
    public async Task FailingConsumer_ShowsInListStatusAndMetrics_AndTakesOrders()
    {
        await node.Client.Admin.CreateRingAsync("Kiosk", 1, 1, "stuck", Token);
        await node.Client.Kiosk("k", new() { Ring = "stuck" }).StockAsync(-1, Token);

        await UntilAsync("failing, partitions 1, lag 1, oldest .*\n  event .* Stocked of 'k', attempts .*negative", "consumers", "list");
        await UntilAsync("Consumer 'audit' of ring 'stuck': failing.*lag 1.*negative", "status");
        Assert.All(
            ["consumer.lag", "consumer.failing", "events.retained"], name => Assert.Equal(1, OutboxCommandTests.Gauge($"dike.{name}", "stuck")));

        string id = (string)JsonNode.Parse(await OrderAsync("consumers list --json"))!["consumers"]![0]!["failingEvents"]![0]!["id"]!;
        Assert.Matches("changed: 1", await OrderAsync($"consumers skip audit --event {id}"));
        Assert.Matches("Nothing was skipped", await OrderAsync($"consumers skip audit --event {id}", ExitCode.Failed));
        Assert.Matches("\"state\": \"Running\"", await OrderAsync("consumers pause audit --json"));
        Assert.Matches("Consumers are held", await OrderAsync("outbox pause"));
        Assert.Matches("paused and held until", await OrderAsync("consumers list"));
        Assert.Matches("changed: 1.*\n.*stays paused", await OrderAsync("consumers rewind audit --to 2h"));
        Assert.Matches("changed: 0", await OrderAsync("consumers accept-gap audit"));
        Assert.Matches("Entries: 0", await OrderAsync("outbox list --peer consumer:audit"));
        Assert.Matches("not handled: 1", await OrderAsync("consumers remove audit --yes"));
        Assert.Matches("held until .*accept-gap.*\n.*still held", await OrderAsync("consumers resume audit"));

        Task<string> OrderAsync(string line, int code = ExitCode.Done) => RunAsync(code, "ops", [.. line.Split(' '), "--ring", "stuck"]);

        Task UntilAsync(string pattern, params string[] verb) => OutboxCommandTests.UntilAsync(ExitCode.Done, pattern, [.. verb, .. node.As("ops")]);
    }

    [SlowFact]
    public async Task DroppedMachine_WithNothingButEvents_HasData()
    {
        await using var own = new KioskNode();
        await own.InitializeAsync();
        await own.Client.Kiosk("first").CloseAsync(Token);
        await own.Client.Admin.Cluster.SnapshotAsync(cancellationToken: Token);

        await own.RestartAsync(register: null);

        await OutboxCommandTests.UntilAsync(ExitCode.Failed, "ring 'Kiosk' has data, which is kept", ["status", .. own.As("ops")]);
    }

    private async Task StockUntilAsync(string key, Task done)
    {
        for (done = done.WaitAsync(Bound, Token); !done.IsCompleted;)
        {
            await node.Client.Kiosk(key).StockAsync(1, Token);
        }

        await done;
    }

    private async Task<string> RunAsync(int code, string caller, params string[] arguments)
    {
        using var cli = new RecordedCommandLine();
        Assert.True(await cli.RunAsync([.. arguments, .. node.As(caller)]).WaitAsync(Bound, Token) == code, cli.Output + cli.Error);
        return (cli.Output + cli.Error).TrimEnd();
    }

    private sealed class LineWriter() : StringWriter(CultureInfo.InvariantCulture)
    {
        private readonly Channel<string?> _lines = Channel.CreateUnbounded<string?>();

        public override void WriteLine(string? value) => _lines.Writer.TryWrite(value);

        public Task<string?> NextAsync() => _lines.Reader.ReadAsync(Token).AsTask().WaitAsync(Bound, Token);
    }
}
