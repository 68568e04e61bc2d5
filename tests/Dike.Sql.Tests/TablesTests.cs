namespace Dike.Sql.Tests;

[Collection<SharedShop>]
public sealed class TablesTests(ShopNode shop)
{
    private readonly OneNode _node = shop.Node;

    [Theory]
    [InlineData(
        """
        select p.key, sum(line.Quantity * p.price) as total from (select unnest(lines) as line from "order") join product p on line.Product = p.key
        group by all order by 1; -- by product
        """,
        """{"key":"007","total":-1} {"key":"tea","total":13.5}""")]
    [InlineData(
        """from "Order" where key = '2'""",
        """{"key":"2","lines":[{"Product":"tea","Quantity":1}],"placedAt":"2025-03-01 09:30:00Z"}""")]
    [InlineData("select count(*) as n, sum(balance) as total from Account", """{"n":0,"total":null}""")]
    [InlineData("from Clash", """{"key":"a","Count":2,"_count":1,"_key":"own","twins":{"ID#1":4,"Id#2":3}}""")]
    [InlineData("from Transcript", """{"key":"a","Text":"hello"}""")]
    [InlineData("select key, books[7] as book, years, loans from Shelf", """{"key":"partition 0","book":"Emma","years":[1907],"loans":[true]}""")]
    [InlineData("select unnest(readers[1]) from Shelf", """{"Surrogate":"10.0.0.1"}""")]
    [InlineData("select a, c from Parcel", """{"a":1,"c":3}""")]
    [InlineData("from Review order by key", """{"key":"done","input_pages":[],"result":[5]} {"key":"open","input_pages":[10],"result":[]}""")]
    [InlineData(
        "select ring, key, phase, progress, waits_for, now() - changed_at <= now() - started_at as ok from workflows order by phase",
        """{"ring":"Review","key":"open","phase":"Running","progress":"reading","waits_for":["signal Verdict"],"ok":true} """
        + """{"ring":"Review","key":"done","phase":"Completed","progress":"reading","waits_for":[],"ok":true}""")]
    [InlineData(
        "select ring, key, kind, method, peer_ring, peer_key, error like '%changed%' as why from dead_letters",
        """{"ring":"Product","key":"tea","kind":"Received","method":"Reprice","peer_ring":"Order","peer_key":"2","why":true}""")]
    [InlineData(
        "select column_name, column_type from (describe Transcript)",
        """{"column_name":"key","column_type":"VARCHAR"} {"column_name":"Text","column_type":"VARCHAR"}""")]
    [InlineData("select data_type from information_schema.columns where column_name = 'price'", """{"data_type":"DECIMAL(28,9)"}""")]
    public async Task Select_AnswersFromTheCluster(string statement, string expected) =>
        Assert.Equal(expected, string.Join(' ', (await _node.SqlAsync(statement)).Lines));

    [Fact]
    public async Task ShowTables_ListsAll_AndCopiesNothing()
    {
        ToolRun run = await _node.SqlAsync("show tables");

        Assert.Equal(
            ["Account", "Clash", "Order", "Parcel", "Product", "Review", "Shelf", "Transcript", "dead_letters", "events", "timers", "workflows"],
            run.Rows.Select(row => row.GetProperty("name").GetString()));
        Assert.Empty(run.Error);
    }

    [Theory]
    [InlineData("""with x as (from product) from x where exists (from "Order") and name <> 'Account' -- Clash""", "Order, Product")]
    [InlineData("from workflows", "Review")]
    [InlineData("describe account", "")]
    [InlineData("select count(*) from events", "")]
    public async Task Select_CopiesOnlyTheRingsThatItNames(string statement, string rings)
    {
        ToolRun run = await _node.SqlAsync(statement);

        Assert.NotEmpty(run.Done);
        string[] copies = [.. run.Error.Split('\n').Where(line => line.StartsWith("Copying ", StringComparison.Ordinal))];
        Assert.Equal(rings, string.Concat(copies.Select(line => line["Copying ".Length..line.IndexOf(':')]).Distinct()));
    }

    [Theory]
    [InlineData("b", "Parcel.b cannot be read for the key 'a': A recursive type becomes JSON, which cannot hold the lone surrogate")]
    [InlineData("d", "Parcel.d cannot be read for the key 'a': Only your code can read the [MemoryPackable] type Dike.Sql.Tests.Packed.")]
    [InlineData("e", "Parcel.e cannot be read because it is stored after _d")]
    public async Task Select_OfAMemberThatSqlCannotHave_IsRefusedWithTheCause(string column, string cause) =>
        (await _node.SqlAsync($"select count(*) from Parcel where {column} is null")).Fails($"Error: {cause}");

    [Fact]
    public async Task Rings_WhoseNamesCollideOrNeedQuotes_AreAllTables()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Account>());
        CancellationToken token = TestContext.Current.CancellationToken;
        await node.Client.Account("Account").AddAsync(1, token);
        foreach (string ring in (string[])["ACCOUNT", "workflows", "eu-west.1"])
        {
            await node.Client.Admin.CreateRingAsync("Account", partitions: 1, replicas: 1, ring, token);
            await node.Client.Account(ring, new DikeCallOptions { Ring = ring }).AddAsync(1, token);
        }

        ToolRun run = await node.SqlAsync(
            """from "ACCOUNT#1" union all from "Account#2" union all from workflows union all from "eu-west.1" order by key""");

        Assert.Equal(["ACCOUNT", "Account", "eu-west.1", "workflows"], run.Rows.Select(row => row.GetProperty("key").GetString()));
        Assert.Contains("dike_workflows is named", run.Error, StringComparison.Ordinal);
        Assert.Empty((await node.SqlAsync("from dike_workflows")).Done);
        (await node.SqlAsync("from account")).Fails("Table with name account does not exist");
        (await node.SqlAsync("from eu-west.1")).Fails("write it as \"eu-west.1\"");
    }

    [Fact]
    public async Task Workflows_HasAKeyWithOnlyAnEarlySignal()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Review>());
        await node.Client.Review("early").SignalAsync(new Verdict(2), TestContext.Current.CancellationToken);

        Assert.Equal(["""{"key":"early","phase":"NotStarted"}"""], (await node.SqlAsync("select key, phase from workflows")).Lines);
    }

    [Fact]
    public async Task Ring_AfterASplit_HasEachKeyOnce()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.Add<Account>(machine => machine.Partitions = 1));
        CancellationToken token = TestContext.Current.CancellationToken;
        await Task.WhenAll(Enumerable.Range(1, 50).Select(key => node.Client.Account($"{key}").AddAsync(key, token)));

        await node.Client.Admin.Cluster.SplitRingAsync("Account", 4, cancellationToken: token);

        Assert.Equal(["""{"n":50,"total":1275}"""], (await node.SqlAsync("select count(*) as n, sum(balance) as total from Account")).Lines);
    }
}
