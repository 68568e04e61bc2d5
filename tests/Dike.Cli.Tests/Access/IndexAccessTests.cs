using System.Text.Json.Nodes;
using Dike.Client;
using Dike.Testing.Tests.Cli;
using Dike.Testing.Tests.Indexes;
using Dike.Wire;

#pragma warning disable xUnit1051 // The clients' timeouts bound every call.

namespace Dike.Cli.Tests.Access;

/// <summary>A node with roles and a rule, and the invoices "0" to "3". Only the last has no buyer, and is paid.</summary>
public sealed class InvoiceNode : IAsyncLifetime
{
    public KioskNode Node { get; } = new();

    public async ValueTask InitializeAsync()
    {
        await Node.InitializeAsync();
        await Node.RestartAsync(machines => machines.Add<Kiosk>().Add<Invoice>(ring => ring.Partitions = 2));
        await Task.WhenAll(Enumerable.Range(0, 4).Select(key => Node.Client.Invoice($"{key}").SetAsync(
            new("acme", (Stage)(key / 3), DateTimeOffset.UnixEpoch.AddDays(key), key == 3 ? null : new([], "null", new(-key))))));
    }

    public ValueTask DisposeAsync() => Node.DisposeAsync();
}

public sealed class IndexAccessTests(InvoiceNode fixture) : IClassFixture<InvoiceNode>
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(0, "^2\n1\n$", "ops", "--index bystage --equal acme --equal open --from 1970-01-02 --descending")]
    [InlineData(0, "^3\n$", "ops", "--index ByCity --equal null")]
    [InlineData(0, "^2\n$", "ops", "--index ByCity --equal \"null\" --before -1.0")]
    [InlineData(0, "^3\nMore keys follow.*--cursor", "ops", "--index ByCity --limit 1")]
    [InlineData(0, "^2\n3\nMatches: 4", "ops", "--index ByStage --equal acme --offset 2 --count")]
    [InlineData(0, "^3\n2\n1\n0\n$", "ops", "--index ByStage --equal acme --any open --any paid --descending")]
    [InlineData(0, "^Open\t3\nPaid\t1\n$", "ops", "--index ByStage --equal acme --distinct")]
    [InlineData(0, "(?s)\"values\".*\"acme\",.*\"count\": 4", "ops", "--index ByStage --distinct --json")]
    [InlineData(2, "none is left for distinct", "ops", "--index ByCity --equal a --equal 1 --distinct")]
    [InlineData(2, "--distinct goes with none", "ops", "--index ByCity --distinct --count")]
    [InlineData(1, "role Admin", "shop", "--index ByCity --distinct")]
    [InlineData(1, "role Admin", "shop", "--index ByCity")]
    [InlineData(1, @"It has: ByCity\(_buyer.City, ", "ops", "--index City")]
    [InlineData(2, "_stage: expected one of Open=0", "ops", "--index ByStage --equal acme --equal Lost")]
    [InlineData(2, "3 values", "ops", "--index ByCity --equal a --equal 1 --equal 2")]
    [InlineData(2, "none is left for a range", "ops", "--index ByCity --equal a --equal 1 --from 2")]
    [InlineData(2, "cursor is damaged", "ops", "--index ByCity --cursor x")]
    [InlineData(2, "do not go with --index", "ops", "--index ByCity --prefix a")]
    [InlineData(2, "--descending needs --index", "ops", "--descending")]
    public async Task Keys_ReadsAnIndex_OrSaysWhyNot(int code, string expected, string caller, string line) =>
        Assert.Matches(expected, await KeysAsync(code, caller, line));

    [Fact]
    public async Task Cursor_FitsOnlyItsLookUp()
    {
        string cursor = $"{JsonNode.Parse(await KeysAsync(0, "ops", "--index ByStage --equal acme --limit 1 --json"))!["nextCursor"]}";
        IInvoicePartitions all = fixture.Node.Client.InvoicePartitions();
        IAsyncEnumerable<string> same = all.ByStage("acme").KeysAsync();

        Assert.Equal("1\n2\n3\n", await KeysAsync(0, "ops", $"--index ByStage --equal acme --cursor {cursor}"));
        Assert.Equal(["3"], (await all.ByStage("acme").From(Stage.Paid).KeysAsync().ToKeyPageAsync(9, cursor)).Items);
        await Assert.AllAsync(
            [all.KeysAsync(), all.ByCity("acme").KeysAsync(), all.ByStage("other").KeysAsync(), all.ByStage("acme").Descending().KeysAsync()],
            (IAsyncEnumerable<string> other) => Assert.ThrowsAsync<ArgumentException>("cursor", () => other.ToKeyPageAsync(1, cursor)));
        await Assert.AllAsync(
            [cursor[..^2], cursor + "AA", "é", new string('A', 100_000), (await all.KeysAsync().ToKeyPageAsync(1)).NextCursor!],
            (string wrong) => Assert.ThrowsAsync<ArgumentException>("cursor", () => same.ToKeyPageAsync(1, wrong)));
    }

    [Fact]
    public async Task Rejection_FailsAnEnumeration_UnlessItIsSkipped()
    {
        Assert.Matches("key '3'", (await Assert.ThrowsAsync<PartitionsFailedException>(() => Unpaid(false).ToListAsync().AsTask())).Message);
        Assert.Equal(3, await Unpaid(true).CountAsync());
        await Assert.ThrowsAsync<ArgumentException>("prefix", () => Unpaid(true).ToKeyPageAsync(1, prefix: "1"));

        IAsyncEnumerable<(string, DateTimeOffset)> Unpaid(bool skips) =>
            fixture.Node.Client.InvoicePartitions(new() { SkipRejectedKeys = skips }).ByStage().UnlessAsync(Stage.Paid);
    }

    [Fact]
    public async Task HostsRule_JudgesALookUp_AsAReadOfAllKeys()
    {
        await using DikeClient shop = await fixture.Node.ConnectAsync("shop");
        await using DikeClient guest = await fixture.Node.ConnectAsync("guest");

        Assert.Equal(4, await shop.InvoicePartitions().ByStage("acme").UnlessAsync(Stage.Void).CountAsync());
        Assert.Contains(fixture.Node.Judged, request => request is { Caller: "shop", Index: "ByStage", Method: "Unless", Key: null, Prefix: "" });
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => guest.InvoicePartitions().ByCity().CountAsync());
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => guest.InvoicePartitions().ByCity().KeysAsync().ToKeyPageAsync(1));
    }

    [Fact]
    public async Task HostsRule_JudgesEachIndexOfACombination()
    {
        await using DikeClient shop = await fixture.Node.ConnectAsync("shop");
        IInvoicePartitions all = shop.InvoicePartitions();
        int before = fixture.Node.Judged.Count;

        Assert.Equal(1, await all.ByStage("acme").And(all.ByCity((string?)null)).CountAsync());

        Assert.Equal(["ByCity", "ByCity", "ByStage", "ByStage"], fixture.Node.Judged.Skip(before).Select(request => request.Index).Order());
    }

    [Fact]
    public async Task ListPages_TakeOneCallToEachPartition_AndAnOffsetTwo()
    {
        await using DikeClient shop = await fixture.Node.ConnectAsync("shop");
        IInvoicePartitions all = shop.InvoicePartitions();
        string[] tenants = ["acme", .. Enumerable.Range(0, 1_000).Select(number => $"{number}")];

        Assert.Equal(2, await CallsOfAsync(() => all.ByStage(tenants).UnlessAsync(Stage.Void).ToOffsetPageAsync(0, 20, withCount: true)));
        Assert.Equal(2, await CallsOfAsync(() => all.ByStage().DistinctAsync()));
        Assert.Equal(4, await CallsOfAsync(() => all.ByStage().UnlessAsync(Stage.Void).ToOffsetPageAsync(2, 20, withCount: true)));

        async Task<int> CallsOfAsync(Func<Task> read)
        {
            int before = fixture.Node.Judged.Count;
            await read();
            return fixture.Node.Judged.Count - before;
        }
    }

    [Fact]
    public async Task Check_NeedsTheAdminRole()
    {
        await using DikeClient shop = await fixture.Node.ConnectAsync("shop");
        RingRoute ring = (await shop.Admin.GetRoutingTableAsync()).Rings.Single(one => one.Name == nameof(Invoice));
        var check = new IndexCheck(ToolChannel.Of(shop.Admin).Shell, ring, 0, TimeSpan.FromMinutes(1));

        Assert.Matches("needs the role Admin", Assert.Single(await check.RunAsync([new ReplicaCheck("a", 1, "hash")], default)));
    }

    [Fact]
    public void LookUp_WithAPrefix_IsNoValidCall()
    {
        var call = new Call(1, 1, nameof(Invoice), 0, IsQuery: true, Consistency.Linearizable, default, 0, 1, 1, "*", default);
        var scan = new Scan(ScanKind.IndexKeys, "shop/") { Index = new("ByCity", "", [], [2], IsDescending: false) };

        Assert.Matches("has a prefix", (call with { Scan = scan }).Invalid());
    }

    private async Task<string> KeysAsync(int code, string caller, string line)
    {
        using var cli = new RecordedCommandLine();
        Assert.True(await cli.RunAsync(["keys", "Invoice", .. line.Split(' '), .. fixture.Node.As(caller)]) == code, cli.Output + cli.Error);
        return cli.Output + cli.Error;
    }
}
