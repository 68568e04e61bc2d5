using System.Text.Json;

namespace Dike.Sql.Tests;

public sealed class BackupTests
{
    public static TheoryData<string> Released =>
        [.. Directory.GetFiles(Data, "*.dikebak").Select(file => Path.GetFileNameWithoutExtension(file)).Order()];

    private static string Data => Path.Combine(TestTool.Root, "tests", "Release", "Data");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    internal static string Stored(string name) => Path.Combine(Data, name + ".dikebak");

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Released))]
    public async Task Backup_OfAnEarlierRelease_HasARowForEachKeyAndDeadLetter(string name)
    {
        await using FileStream file = File.OpenRead(Stored(name));
        BackupInfo info = await DikeBackup.VerifyAsync(file, cancellationToken: Token);
        BackupRing[] rings = [.. info.Rings.Where(ring => ring.Name != "dike.unique")];
        IEnumerable<string> tables = [.. rings.Select(ring => ring.Name), "dead_letters", "timers", "events", "workflows"];
        using var script = new StringReader(string.Concat(tables.Select(table => $"select count(*) n from \"{table}\";")));

        ToolRun run = await TestTool.RunAsync(script, isAttended: false, "sql", "--backup", Stored(name), "--format", "jsonl");

        long[] counts = [.. run.Rows.Select(row => row.GetProperty("n").GetInt64())];
        Assert.Equal(rings.Select(ring => ring.Keys), counts[..^4]);
        Assert.Equal([info.Rings.Sum(ring => ring.Timers), info.Rings.Sum(ring => ring.Events)], counts[^3..^1]);
        Assert.True(counts[^4] == info.Rings.Sum(ring => ring.DeadLetters) || run.Error.Contains("erased keys are left out"), run.Error);
        await using OpenSession session = await OpenSession.OfAsync(Stored(name));
        foreach (string table in tables)
        {
            ToolRun whole = await session.AskAsync($"from as_text.\"{table}\"");
            Assert.True(whole.Code == 0 || whole.Error.Contains("only your code", StringComparison.OrdinalIgnoreCase), whole.Error);
        }
    }

    [Fact]
    public async Task ErasedKey_IsInNoTable_NorInAnOlderBackupWithErasedIn()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Product>().AddRing<Order>());
        await node.Client.Product("kept").CreateAsync("a", 1, Token);
        await node.Client.Product("gone").CreateAsync("b", 2, Token);
        await node.Client.Order("1").AddAsync("kept", 1, DateTimeOffset.UnixEpoch, Token);
        string older = await node.BackUpAsync("older.dikebak");
        await node.Client.Product("gone").EraseAsync(Token);
        await node.Client.Order("1").RepriceAsync("gone", Token);
        await OneNode.UntilAsync(async () => (await node.SqlAsync("from dead_letters")).Error.Contains("erased keys are left out: 1."));
        string newer = await node.BackUpAsync("newer.dikebak");
        string other = await node.BackUpAsync("other.dikebak", "--ring", "Order", "--yes");
        const string Keys = "select key from Product union all select key from dead_letters order by 1";

        Assert.Equal(["kept"], KeysOf(await node.SqlAsync(Keys)));
        Assert.Equal(["kept"], KeysOf(await AskAsync(newer)));
        Assert.Equal(["kept"], KeysOf(await AskAsync(older, "--erased-in", newer)));
        ToolRun lastNight = await AskAsync(older);
        Assert.Equal(["gone", "kept"], KeysOf(lastNight));
        Assert.Contains("still has the keys that were erased since", lastNight.Error, StringComparison.Ordinal);
        (await AskAsync(newer, "--erased-in", older)).Fails("is not a later backup");
        (await AskAsync(older, "--erased-in", other)).Fails("lacks the ring 'Product'");
        (await AskAsync(other)).Fails("The backup lacks these rings, with their workflows and dead letters: Product.");

        Task<ToolRun> AskAsync(string backup, params string[] more) =>
            TestTool.RunAsync(["sql", Keys, "--format", "jsonl", "--backup", backup, .. more]);

        static IEnumerable<string?> KeysOf(ToolRun run) => run.Rows.Select(row => row.GetProperty("key").GetString());
    }

    [Fact]
    public async Task ErasedIn_LeavesOutTheDeadLettersThatTheKeyHasSent_AndNoTableHasClaims()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Product>().AddRing<Order>().AddUniqueValues());
        await node.Client.Order("gone").RepriceAsync("tea", Token);
        await OneNode.UntilAsync(async () => (await node.SqlAsync("from dead_letters")).Rows.Length == 1);
        string older = await node.BackUpAsync("older.dikebak");
        await node.Client.Order("gone").EraseAsync(Token);
        string newer = await node.BackUpAsync("newer.dikebak");

        ToolRun run = await TestTool.RunAsync("sql", "from dead_letters", "--format", "jsonl", "--backup", older, "--erased-in", newer);

        Assert.Empty(run.Rows);
        string[] ofOneRing = ["sql", "select key, peer_key, error from dead_letters", "--format", "jsonl", "--ring", "Product"];
        string[] withoutSender = ["""{"key":"tea","peer_key":null,"error":null}"""];
        Assert.Equal(withoutSender, (await node.ToolAsync(ofOneRing)).Lines);
        Assert.Equal(withoutSender, (await TestTool.RunAsync([.. ofOneRing, "--backup", newer])).Lines);
        Assert.DoesNotContain("dike.unique", (await node.SqlAsync("show tables")).Done, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(DateTimeKind.Utc, 0, "jsonl")]
    [InlineData(DateTimeKind.Utc, 1, "csv")]
    [InlineData(DateTimeKind.Unspecified, 0, "csv")]
    [InlineData(DateTimeKind.Unspecified, 1, "jsonl")]
    public async Task Time_ThatIsSelectedAndImported_KeepsItsKind(DateTimeKind kind, int ticks, string format)
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Alarm>());
        DateTime at = new DateTime(2025, 1, 2, 3, 4, 5, kind).AddTicks(ticks);
        await node.Client.Alarm("a").SetAsync(at, Token);
        string file = node.PathOf($"times.{format}");

        _ = (await node.ToolAsync("sql", "select 'b' as key, \"at\" from as_text.Alarm", "-o", file)).Done;
        _ = (await node.ToolAsync("import", "Alarm", "Set", file, "--new-journal")).Done;

        Assert.Equal($"{at:O}", $"{await node.Client.Alarm("b").ReadAsync(Token):O}");
        Assert.Equal(kind != DateTimeKind.Utc, (await node.SqlAsync("from Alarm")).Error.Contains("Alarm.at has times without a kind"));
    }

    [Theory]
    [InlineData("jsonl")]
    [InlineData("csv")]
    public async Task Decimal_ThatOnlyTheTextFormHas_IsImportedWhole(string format)
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Product>());
        await node.Client.Product("a").CreateAsync("a", 10m / 3, Token);
        string file = node.PathOf($"fix.{format}");

        _ = (await node.ToolAsync("sql", "select key, price as was, price::decimal(28, 2) as price from as_text.Product", "-o", file)).Done;
        _ = (await node.ToolAsync("import", "Product", "Reprice", file, "--new-journal")).Done;

        Assert.Equal(["""{"price":3.33}"""], (await node.SqlAsync("select price from Product")).Lines);
    }

    [Fact]
    public async Task Backup_ThatIsCutOff_GivesNoRow()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Product>());
        await node.Client.Product("a").CreateAsync("a", 1, Token);
        string file = await node.BackUpAsync("cut.dikebak");
        await File.WriteAllBytesAsync(file, (await File.ReadAllBytesAsync(file, Token))[..^1], Token);

        ToolRun run = await TestTool.RunAsync("sql", "from Product", "--backup", file);

        run.Fails("The backup is incomplete");
        Assert.Empty(run.Output);
    }

    [Fact]
    public async Task Cluster_AnswersOnlyWhoMayBackItUp()
    {
        await using var node = new OneNode();
        Assert.NotEmpty((await TestTool.RunAsync("certs", node.PathOf(""), "--nodes", "a", "--admins", "ops", "--clients", "shop")).Done);
        await node.RunAsync(options =>
        {
            options.StateMachines.AddRing<Product>();
            (options.Tls.TrustedCa, options.Tls.Certificate.Path, options.Tls.Certificate.KeyPath) =
                (node.PathOf("ca.crt"), node.PathOf("a.crt"), node.PathOf("a.key"));
        });
        await node.Client.Product("a").CreateAsync("a", 1, Token);

        JsonElement[] rows = (await AsAsync("ops", "sql", "from Product", "--format", "jsonl")).Rows;

        Assert.Single(rows);
        (await AsAsync("shop", "backup", "create", node.PathOf("b.dikebak"))).Fails("was denied");
        (await AsAsync("shop", "sql", "from Product")).Fails("was denied");
        (await AsAsync("shop", "sql", "show tables")).Fails("was denied");

        Task<ToolRun> AsAsync(string name, params string[] words) => node.ToolAsync(
            [.. words, "--tls-ca", node.PathOf("ca.crt"), "--tls-cert", node.PathOf($"{name}.crt"), "--tls-key", node.PathOf($"{name}.key")]);
    }
}
