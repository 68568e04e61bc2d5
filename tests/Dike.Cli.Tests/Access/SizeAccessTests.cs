using System.Text.Json.Nodes;
using Dike.Inspection;
using Dike.Testing.Tests.Cli;

#pragma warning disable xUnit1051 // The clients' timeouts bound every call.

namespace Dike.Cli.Tests.Access;

public sealed class SizeAccessTests(KioskNode node) : IClassFixture<KioskNode>
{
    private const string Forged = "a\u202e[red]\u2028b";

    [Fact]
    public async Task Status_NamesTheLargestKeys_Escaped()
    {
        await node.Client.Kiosk(Forged).StockAsync(1);

        string text = await StatusAsync("ops");
        JsonNode ring = JsonNode.Parse(await StatusAsync("ops", "--json", "--search", "10s"))!["rings"]![0]!;

        Assert.Matches(@"(?s)1 rings.*Kiosk\W+2\W+\d+ B.*2 largest keys.*a\\u202e\[red\]\\u2028b", text);
        Assert.Equal(("Kiosk", 2, false), ((string)ring["ring"]!, (int)ring["keys"]!, (bool)ring["hidesKeys"]!));
        Assert.Contains(Forged, ring["largestKeys"]!.AsArray().Select(key => (string?)key!["key"]));
        Assert.Contains(node.Judged, request => request is { Caller: "ops", Key: null, Prefix: "" });
    }

    [Fact]
    public async Task AdminWhomTheHostsRuleRefuses_SeesNoNames()
    {
        string text = await StatusAsync("auditor");

        Assert.Matches("(?s)largest keys.*The names of keys are hidden", text);
        Assert.DoesNotMatch("first", text + await StatusAsync("auditor", "--json"));
    }

    [Fact]
    public async Task Sizes_NeedTheAdminRole()
    {
        await using DikeClient shop = await node.ConnectAsync("shop");
        var survey = new SizeSurvey(shop.Admin, TimeSpan.Zero, wantsNames: false, CancellationToken.None);
        (RoutingTable table, IReadOnlyList<NodeStatus> nodes) = (await shop.Admin.GetRoutingTableAsync(), await node.Client.Admin.GetStatusAsync());

        Assert.Matches("needs the role Admin", (await Assert.ThrowsAsync<DikeAccessDeniedException>(() => survey.RunAsync(table, nodes))).Message);
    }

    private async Task<string> StatusAsync(string caller, params string[] options)
    {
        using var cli = new RecordedCommandLine();
        await cli.RunAsync(["status", .. options, .. node.As(caller)]);
        return cli.Output;
    }
}
