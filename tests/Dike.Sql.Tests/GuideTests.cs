using System.Text.RegularExpressions;

namespace Dike.Sql.Tests;

/// <summary>Runs the commands and statements of docs/guides/sql.md.</summary>
public sealed partial class GuideTests
{
    private const int Wrong = 500;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Guide_Corrects500Prices_ShowsLastNightsValue_AndWritesParquet()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Product>().AddRing<Order>());
        await Task.WhenAll(
            Enumerable.Range(1, Wrong).Select(number => node.Client.Product($"tea-{number}").CreateAsync("Green tea", 100 + number, Token)));
        await node.Client.Product("tea-right").CreateAsync("Black tea", 4.5m, Token);
        await node.Client.Order("1").AddAsync("tea-7", 3, DateTimeOffset.UnixEpoch, Token);
        await node.BackUpAsync("last-night.dikebak");
        string guide = (await File.ReadAllTextAsync(Path.Combine(TestTool.Root, "docs", "guides", "sql.md"), Token)).ReplaceLineEndings("\n");
        List<string> outputs = [];

        foreach (string line in Command().Matches(guide).Select(match => match.Groups["words"].Value))
        {
            string[] words = [.. Word().Matches(line).Select(word => word.Groups["text"].Value.Replace("\\\"", "\"", StringComparison.Ordinal))];
            words = Array.ConvertAll(words, word => FileName().IsMatch(word) ? node.PathOf(word) : word);
            outputs.Add((await (words.Contains("--backup") ? TestTool.RunAsync(words) : node.ToolAsync(words))).Done);
        }

        using var statements = new StringReader(string.Concat(Statements().Matches(guide).Select(block => block.Groups["text"].Value)));
        string answers = (await TestTool.RunAsync(statements, isAttended: false, "sql", "--node", node.Address)).Done;

        Assert.Equal(Wrong, File.ReadLines(node.PathOf("fix.jsonl")).Count());
        Assert.Equal(
            ["""{"corrected":500,"untouched":1}"""],
            (await node.SqlAsync(
                """
                select count(*) filter (price * 100 = 100 + try_cast(key[5:] as int)) corrected,
                    count(*) filter (key = 'tea-right' and price = 4.5) untouched
                from Product
                """)).Lines);
        Assert.Contains(outputs, output => output.Contains("Green tea |   107\n", StringComparison.Ordinal));
        Assert.Equal(Wrong + 1, ExactValuesTests.ReadParquet(node.PathOf("products.parquet")).Length);
        Assert.Equal(
            """{"key":"1","Product":"tea-7","Quantity":3}""",
            Assert.Single(ExactValuesTests.ReadParquet(node.PathOf("lines.parquet"))).GetRawText());
        Assert.Contains($"```text\n{answers[..answers.IndexOf("ring", StringComparison.Ordinal)]}```", guide, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("csv")]
    [InlineData("jsonl")]
    public async Task SelectAndImport_KeepKeysAndTextsThatASpreadsheetWouldChange(string format)
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Product>());
        string[] texts = ["007", "=1+1", "'a", "a,\"b\"\r\nc", " true", "Total", "tea;=1+1;jam", "one\n=1+1\ntwo", "$escaped:\\"];
        await Task.WhenAll(texts.Select(text => node.Client.Product(text).CreateAsync(text, -1234567890123456.789m, Token)));
        string before = (await node.SqlAsync("select key, name, price * 2 as price from Product order by key")).Done;
        string file = node.PathOf($"fix.{format}");

        Assert.Empty((await node.ToolAsync("sql", "select name, key, price * 2 as price from Product", "-o", file)).Done);
        _ = (await node.ToolAsync("import", "Product", "Create", file, "--new-journal")).Done;

        Assert.Equal(before, (await node.SqlAsync("from Product order by key")).Done);
    }

    [GeneratedRegex("^dike (?<words>.+)$", RegexOptions.Multiline)]
    private static partial Regex Command();

    [GeneratedRegex("""
        "(?<text>(\\.|[^"])*)"|(?<text>\S+)
        """)]
    private static partial Regex Word();

    [GeneratedRegex(@"^[\w-]+\.\w+$")]
    private static partial Regex FileName();

    [GeneratedRegex("```sql\n(?<text>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Statements();
}
