using Dike.Node;
using Dike.Testing.Tests.Cli;

namespace Dike.Cli.Tests.Commands;

public sealed class InspectionCommandsTests(KioskNode node) : IClassFixture<KioskNode>
{
    [Theory]
    [InlineData(1, "role Admin", "shop", "keys Kiosk")]
    [InlineData(1, "role Admin", "shop", "state Kiosk first")]
    [InlineData(1, "host's rule forbids", "ops", "state Kiosk secret")]
    [InlineData(1, "'none' has no state", "ops", "state Kiosk none")]
    [InlineData(1, "no ring 'Kiosks'", "ops", "keys Kiosks")]
    [InlineData(2, "from 1 to 1024", "ops", "state Kiosk first --max-kib 0")]
    public async Task Refusal_SaysWhy(int code, string message, string caller, string line)
    {
        (string output, string error) = await RunAsync(code, caller, line);

        Assert.Empty(output);
        Assert.Matches(message, error);
    }

    [SlowFact]
    public async Task Keys_AreOneALine_AndSayWhenMoreFollow()
    {
        foreach (string key in new[] { "k3", "k1", "k2\n\e[2J" })
        {
            await node.Client.Kiosk(key).StockAsync(1, TestContext.Current.CancellationToken);
        }

        (string output, string error) = await RunAsync(0, "ops", "keys kiosk --prefix k --limit 2");

        Assert.Equal("k1\nk2\\u000a\\u001b[2J\n", output);
        Assert.Matches("More keys follow", error);
        Assert.Matches("""^\W+keys\W+k3\W+hasMore": false""", (await RunAsync(0, "ops", "keys Kiosk --after k2x --json")).Output);
    }

    [Fact]
    public async Task State_IsJson_AndTheHostsRuleJudgesIt()
    {
        (string output, string error) = await RunAsync(0, "ops", "state Kiosk first");

        Assert.Equal("{\n  \"_count\": 1\n}\n", output);
        Assert.Matches("^\nRecent events.*\n.*\n$", error);
        Assert.Contains(node.Judged, request => request is { Method: AccessRequest.State, Key: "first", Ring: "Kiosk" });
    }

    [Fact]
    public async Task Repair_RepeatsTheOptionsOfTheConnection()
    {
        await RunAsync(0, "ops", "outbox pause");

        (_, string error) = await RunAsync(0, "ops", "state Kiosk first --max-kib 1");
        await RunAsync(0, "ops", "outbox resume");

        Assert.Matches("dike outbox resume --ring Kiosk --tls-ca .* --tls-cert .* --tls-key .* --node ", error);
    }

    [Theory]
    [InlineData("shop", "first")]
    [InlineData("ops", "secret")]
    public async Task PendingWork_IsGuardedLikeTheState(string caller, string key)
    {
        await using DikeClient client = await node.ConnectAsync(caller);
        var inspector = new Inspection.Inspector(client.Admin, TestContext.Current.CancellationToken);
        RingRoute ring = await inspector.FindRingAsync("Kiosk");

        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => inspector.ReadWorkAsync(ring, key));
    }

    private async Task<(string Output, string Error)> RunAsync(int code, string caller, string line)
    {
        using var cli = new RecordedCommandLine();
        Assert.True(await cli.RunAsync([.. line.Split(' '), .. node.As(caller)]) == code, cli.Output + cli.Error);
        return (cli.Output, cli.Error);
    }
}
