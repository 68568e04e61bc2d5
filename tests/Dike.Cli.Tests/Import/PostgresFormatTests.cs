using Dike.Cli.Export;
using Dike.Migration;
using Dike.Testing;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

/// <summary>PostgreSQL's forms without a server. <see cref="PostgresServerTests"/> has the round trip through one.</summary>
public sealed class PostgresFormatTests : ImportTest
{
    private DikeImportOptions Rows => Visits with { Ring = "Subscriber", Command = "Load" };

    private DikeImportOptions Copy => Rows with { Format = DikeImportFormat.Postgres };

    public override async ValueTask InitializeAsync() => Cluster = await DikeTestCluster.StartAsync<Subscriber>();

    [Fact]
    public async Task Csv_NeedsNoOption()
    {
        await ImportAsync(
            """"
            key,is_active,seen_at,paid_at,plan,tags,grace,photo,grid,plans,full_name,code
            ann,t,2025-01-31 09:30:00+00,1883-01-01 07:03:58-04:56:02,free_trial,"{red,""dark blue"",NULL}",1 day 02:30:00,\x6869,{{1.234}},{pro},,""
            """",
            Rows);

        SubscriberRow row = (await RowAsync("ann"))!;
        Assert.Equal((true, SubscriberPlan.FreeTrial, new TimeSpan(1, 2, 30, 0)), (row.IsActive, row.Plan, row.Grace));
        Assert.Equal(new DateTimeOffset(2025, 1, 31, 9, 30, 0, TimeSpan.Zero), row.SeenAt);
        Assert.Equal("1883-01-01T12:00:00.0000000Z", row.PaidAt?.ToString("O"));
        Assert.Equal(["red", "dark blue", null], row.Tags);
        Assert.Equal("hi"u8.ToArray(), row.Photo);
        Assert.Equal((1.234m, SubscriberPlan.Pro, null, ""), (row.Grid![0][0], row.Plans![0], row.FullName, row.Code));
    }

    [Fact]
    public async Task Text_IsDecoded_AndExportedForCopy()
    {
        const string Header = "id\tfull_name\tcode\tcredit\tfee\tgrace\tplan\tphoto\tsettings\ttags\n";
        const string Row = "total\t\"a\\tb\\nc\\\\N\t\t1.230\t-$1,234.50\t-1 days +02:00:00\tfree_trial\t\\\\x00\tnull\t{\"a\\\\\"b\",NULL}\n";
        using var output = new StringWriter();
        var terminal = new Terminal(output, TextWriter.Null, isOutputSeen: false, isErrorSeen: false);

        await ImportAsync(Header + Row, Rows with { Format = DikeImportFormat.PostgresText, KeyColumn = "id" });
        var cells = new PostgresCells("id", Header.TrimEnd().Split('\t'));
        await new ExportJob(terminal, "Subscriber", null, cells, Token).QueryAsync(Cluster.Client, "Row", [], skipsRejected: false);

        Assert.Equal(
            Header.Replace('\t', ',') + "total,\"\"\"a\tb\nc\\N\",\"\",1.230,-1234.50,-22:00:00,free_trial,\\x00,null,\"{\"\"a\\\"\"b\"\",NULL}\"\n",
            $"{output}");
    }

    [Fact]
    public async Task CsvExport_TellsTheJsonValueNull_FromNoValue()
    {
        using var output = new StringWriter();
        var terminal = new Terminal(output, TextWriter.Null, isOutputSeen: false, isErrorSeen: false);
        await ImportAsync("key,settings\nann,null\nbob,\n", Copy);
        await new ExportJob(terminal, "Subscriber", null, new CsvCells(hasDecimalComma: false), Token).QueryAsync(Cluster.Client, "Row", [], false);
        await ImportAsync("key,settings\nann,1\nbob,1\n", Copy);

        await ImportAsync($"{output}", Rows with { Id = "back" });

        Assert.Equal(System.Text.Json.JsonValueKind.Null, (await RowAsync("ann"))!.Settings?.ValueKind);
        Assert.Null((await RowAsync("bob"))!.Settings);
    }

    [Fact]
    public Task File_ThatEndsWithinALine_IsRefused() => RefusesAsync("may be cut off", "key,full_name\nann,Ann Lee\nbob,Bo", Copy);

    [Fact]
    public async Task Export_NeedsTheColumnsOfTheTable()
    {
        using var cli = new RecordedCommandLine();
        var cells = new PostgresCells("user_id", ["UserId"]);
        ExportedCell[] row = [new(new(LayoutForm.Scalar, "String", "String"), "ann", IsJsonNull: false)];

        Assert.Equal("UserId\nann\n", cells.Header(["userId"]) + cells.Row("ann", row));
        Assert.Throws<InvalidDataException>(() => cells.Row("bob", row));
        Assert.Throws<UsageException>(() => new PostgresCells("key", ["id"]).Header(["name"]));
        Assert.Equal(2, await cli.RunAsync("export", "Subscriber", "--backup", cli.PathOf("none"), "--format", "postgres"));
        Assert.Contains("--columns", cli.Error, StringComparison.Ordinal);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("36:00:00", 36 * 3600)]
    [InlineData("-00:00:01.5", -1.5)]
    [InlineData("3 days", 3 * 86400)]
    [InlineData("-1 days -00:00:01", -86401)]
    [InlineData("2.00:00:01", 172801)]
    [InlineData("90s", 90)]
    public async Task Interval_HasItsLength(string text, double seconds)
    {
        await ImportAsync($"key,grace\nann,{text}", Rows);

        Assert.Equal(seconds, (await RowAsync("ann"))!.Grace?.TotalSeconds);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("key,grace\na,1 year 2 mons", "no fixed length")]
    [InlineData("key,grace\na,2000000000 days", "too long")]
    [InlineData("key,wakes\na,09:30:00+02", "expected TimeOnly")]
    [InlineData("key,seen_at\na,0044-03-15 00:00:00+00 BC", "expected DateTimeOffset")]
    [InlineData("key,credit\na,NaN", "expected Decimal")]
    [InlineData("key,visits\na,\"1,500\"", "expected Int32")]
    [InlineData("key,photo\na,\\x6", "hexadecimal")]
    [InlineData("key,photo\na,abcd", "bytea_output")]
    [InlineData("key,keys\na,{abcd}", "bytea_output")]
    [InlineData("key,flags\na,{NULL}", "must not be null")]
    [InlineData("key,counts\na,\"[0:1]={1,2}\"", "JSON")]
    [InlineData("key,code\na,x\n,\nb,y", "Line 3, column 1 .* empty")]
    [InlineData("a,x\nkey,code\nb,y", "needs a header")]
    [InlineData("key,code\na,x\nkey,code", "repeats the header")]
    public async Task ValueThatWouldChange_IsRefused(string text, string pattern) => await RefusesAsync(pattern, text + "\n", Copy);

    private Task<SubscriberRow?> RowAsync(string key) => Cluster.Client.Subscriber(key).RowAsync(Token);
}
