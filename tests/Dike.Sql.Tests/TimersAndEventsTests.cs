using Dike.Backup;
using Dike.Cli;
using Dike.Cli.Sql;
using Dike.Sql.Engine;
using Dike.Sql.Tables;
using Dike.Sql.Tool;

namespace Dike.Sql.Tests;

internal sealed record Lent(string Reader, decimal Deposit, Urgency Urgency);

[StateMachine, Publishes<Lent>]
internal sealed partial class Loan
{
    private string _reader = "";

    [Command]
    public void Lend(string reader, CommandContext context)
    {
        _reader = reader;
        context.Publish(new Lent(reader, 1234567890123456.789m, Urgency.Low));
        context.After(this, TimeSpan.FromDays(14)).Remind(3);
        context.Every(this, TimeSpan.FromDays(1)).Count();
    }

    [Command]
    public void Remind(int days) => _reader += new string('!', days);

    [Command]
    public void Count() => _reader += ".";

    [Command]
    public void Erase(CommandContext context)
    {
        context.Cancel(this).Remind(3);
        context.Cancel(this).Count();
        context.Erase();
    }
}

public sealed class TimersAndEventsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task TimersAndEvents_AreTables_OfAClusterAndOfABackup_WithoutErasedKeys()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Loan>().AddRing<Product>());
        await node.Client.Loan("a").LendAsync("Ann", Token);
        await node.Client.Loan("gone").LendAsync("Bob", Token);
        string older = await node.BackUpAsync("older.dikebak");
        await node.Client.Loan("gone").EraseAsync(Token);
        string newer = await node.BackUpAsync("newer.dikebak");
        const string Timers = """
            select key, ring, method, round(epoch(due_at - now()) / 86400)::int as "days", schedule, arguments from timers order by due_at
            """;
        const string Events = """
            select key, ring, type, published_at > now() - interval 1 hour as recent, data.Reader, data ->> 'Deposit' as deposit from events
            """;

        foreach (string[] source in (string[][])[["--node", node.Address], ["--backup", newer], ["--backup", older, "--erased-in", newer]])
        {
            Assert.Equal(
                [
                    """{"key":"a","ring":"Loan","method":"Count","days":1,"schedule":"1.00:00:00","arguments":{}}""",
                    """{"key":"a","ring":"Loan","method":"Remind","days":14,"schedule":null,"arguments":{"days":3}}""",
                ],
                (await TestTool.RunAsync(["sql", Timers, "--format", "jsonl", .. source])).Lines);
            Assert.Equal(
                ["""{"key":"a","ring":"Loan","type":"Lent","recent":true,"Reader":"Ann","deposit":"1234567890123456.789"}"""],
                (await TestTool.RunAsync(["sql", Events, "--format", "jsonl", .. source])).Lines);
        }
    }

    [Fact]
    public async Task Events_HaveTheirEnumsAndExactDecimals_WithoutAnotherTable()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Loan>());
        await node.Client.Loan("a").LendAsync("Ann", Token);

        ToolRun run = await node.SqlAsync("select (data->>'Urgency')::Urgency < 'High' a, (data->>'Deposit')::decimal b from events");

        Assert.Equal(["""{"a":true,"b":1234567890123456.789}"""], run.Lines);
    }

    [Fact]
    public async Task Statement_CopiesOnlyThePartsThatItReads()
    {
        const int Keys = 500;
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Loan>().AddRing<Product>());
        await node.Client.Product("tea").CreateAsync("Green tea", 1, Token);
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key =>
            node.Client.Loan($"{key}", new DikeCallOptions { IdempotencyKey = $"backfill-{key}" }).LendAsync("Ann", Token)));

        Assert.Equal(Keys, await CopiedItemsAsync("select count(*) from Loan"));
        Assert.Equal(2 * Keys, await CopiedItemsAsync("select count(*) from timers"));
        Assert.Equal((2 * Keys) + 1, await CopiedItemsAsync("select count(*) from timers, Product"));
        Assert.InRange(await CopiedItemsAsync("select count(*) from events"), Keys, Keys + 64);
        Assert.Equal(0, await CopiedItemsAsync("select count(*) from dead_letters"));
        Assert.Equal(0, await CopiedItemsAsync("describe Loan"));
        BackupInfo whole = await DikeBackup.CreateAsync(node.Client, Stream.Null, cancellationToken: Token);
        BackupInfo states = await DikeBackup.CreateAsync(node.Client, Stream.Null, new() { Parts = { ["Loan"] = RingParts.States } }, Token);
        TestContext.Current.TestOutputHelper!.WriteLine($"{states.Bytes} of {whole.Bytes} bytes");
        Assert.InRange(states.Bytes, Keys, whole.Bytes / 5);

        async Task<long> CopiedItemsAsync(string statement)
        {
            using var folder = new PrivateFolder();
            using var database = new Database(folder.Path, 128 << 20);
            var terminal = new Terminal(TextWriter.Null, TextWriter.Null, isOutputSeen: false, isErrorSeen: false);
            DikeClient client = await DikeClient.ConnectAsync([node.Address], ct: Token);
            await using var source = new CountingSource(new ClusterSource(terminal, client, [], folder));
            var tables = new TableSet(database, await source.ReadCatalogAsync(Token));
            var session = new Session(terminal, new SqlOptions(statement, SqlFormat.Table, 0), database, folder, source, tables);
            Assert.True(await session.TryAnswerAsync(statement, Token));
            return source.Items;
        }
    }

    private sealed class CountingSource(ISource inner) : ISource
    {
        public long Items { get; private set; }

        public Task<Catalog> ReadCatalogAsync(CancellationToken cancellationToken) => inner.ReadCatalogAsync(cancellationToken);

        public async Task<Copy> CopyAsync(Dictionary<string, RingParts> rings, CancellationToken cancellationToken)
        {
            Copy copy = await inner.CopyAsync(rings, cancellationToken);
            Items = copy.Manifest.Partitions.Sum(partition => partition.Items);
            return copy;
        }

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
