namespace Dike.Sql.Tests;

[Collection<SharedShop>]
public sealed class FormatTests(ShopNode shop)
{
    private const string Products = "select *, null as nothing, '' as empty, [price] as list from Product order by key";

    private readonly OneNode _node = shop.Node;

    [Fact]
    public async Task Table_AlignsColumns_AndEscapesControlCharacters() => Assert.Equal(
        """
        key | name                   |  price | nothing | empty | list
        --- | ---------------------- | ------ | ------- | ----- | --------
        007 | =1+1\u001b[2J\u000a"x" | -0.125 |    NULL |       | [-0.125]
        tea | Green tea              |    4.5 |    NULL |       | [4.5]
        (2 rows)

        """.ReplaceLineEndings("\n"),
        (await _node.ToolAsync("sql", Products)).Done);

    [Fact]
    public async Task Table_OfManyRows_HasThemAll()
    {
        string[] lines = (await _node.ToolAsync("sql", "from range(5000)")).Lines;

        Assert.Equal([.. Enumerable.Range(0, 5_000).Select(number => $"{number}"), "(5,000 rows)"], lines.Skip(2).Select(line => line.Trim()));
    }

    [Fact]
    public async Task Csv_ProtectsWhatASpreadsheetWouldRunOrChange()
    {
        Assert.Equal(
            "\ufeff$key,name,price,nothing,empty,list\r\n"
            + "'007,\"'=1+1\u001b[2J\n\"\"x\"\"\",-0.125,,\"\",[-0.125]\r\ntea,Green tea,4.5,,\"\",[4.5]\r\n",
            (await _node.ToolAsync("sql", Products, "--format", "csv")).Done);
        Assert.Equal(
            "\ufeff'=x,big,low\r\n1,'1234567890123456,'-Infinity\r\n",
            (await _node.ToolAsync("sql", """select 1 as "=x", 1234567890123456 as big, '-inf'::double as low""", "--format", "csv")).Done);
    }

    [Theory]
    [InlineData("point", "\ufeffa,b,c,d\r\n-1.5,\"1+cmd\",\"$escaped:tea\\x3b=1+1\",\"a,=1\"\r\n")]
    [InlineData("comma", "\ufeffa;b;c;d\r\n-1,5;\"1+cmd\";\"tea;=1+1\";\"$escaped:a\\x2c=1\"\r\n")]
    public async Task Csv_HasNoFormula_WhicheverSeparatorSplitsIt(string separator, string expected) => Assert.Equal(
        expected,
        (await _node.ToolAsync("sql", "select -1.5 a, '1+cmd' b, 'tea;=1+1' c, 'a,=1' d", "--format", "csv", "--decimal", separator)).Done);

    [Fact]
    public async Task JsonLines_HaveEveryDigit_AndNoRepeatedName() => Assert.Equal(
        ["""{"a":18446744073709551615,"a_2":0.5,"a_1":"NaN","r":{"Item1":1,"Item2":"AQ=="},"f":[1,2],"j":{"b":1.10},"u":"2"}"""],
        (await _node.SqlAsync(
            """
            select 18446744073709551615 a, 0.5::decimal(1,1) a, 'nan'::double a_1, row(1, '\x01'::blob) r, [1, 2]::int[2] f, '{ "b": 1.10 }'::json j,
                union_value(n := 2) u
            """)).Lines);

    [Fact]
    public async Task Parquet_KeepsSumsAndIntervalsExact_OrLeavesNoFile()
    {
        string file = _node.PathOf("sums.parquet");

        ToolRun tooLarge = await _node.ToolAsync("sql", "select (2::hugeint ** 100)::hugeint * 100000000 as n", "-o", file);
        ToolRun run = await _node.ToolAsync("sql", "select [sum(9007199254740993)] as n, to_microseconds(-1) as i from range(3)", "-o", file);

        tooLarge.Fails("Cast it to VARCHAR");
        Assert.Empty(run.Done);
        Assert.Equal("""{"n":[27021597764222979],"i":"-00:00:00.000001"}""", Assert.Single(ExactValuesTests.ReadParquet(file)).GetRawText());
        Assert.Equal([file], Directory.GetFiles(_node.PathOf(""), "sums.*"));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task Error_AfterManyRows_GivesNoRowAndNoFile()
    {
        const string Statement = "select if(range < 900000, range, error('late')) from range(1000000)";

        ToolRun run = await _node.SqlAsync(Statement);
        (await _node.ToolAsync("sql", Statement, "-o", _node.PathOf("late.csv"))).Fails("late");

        run.Fails("late");
        Assert.Empty(run.Output);
        Assert.Empty(Directory.GetFiles(_node.PathOf(""), "late.*"));
    }
}
