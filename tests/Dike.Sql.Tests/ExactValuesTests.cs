using System.Text.Json;
using Dike.Cli.Sql;
using Dike.Sql.Engine;
using Dike.Sql.Output;
using Dike.Sql.Statements;

namespace Dike.Sql.Tests;

/// <summary>The property: whatever a state holds comes out of a select, and out of a Parquet file, as it went in.</summary>
public sealed class ExactValuesTests
{
    private const int Keys = 40;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("main", 0)]
    [InlineData("as_text", 1)]
    [InlineData("as_text", 2)]
    [InlineData("as_text", Draw.Wildest)]
    public async Task Select_OfEveryType_GivesTheValuesThatWentIn(string schema, int level)
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.Add<Specimen>(machine => machine.Partitions = 2));
        for (int seed = 0; seed < Tier.Pick(quick: 1, full: 25); seed++)
        {
            var draw = new Draw(new Random(seed), level);
            Dictionary<string, Everything> values = Enumerable.Range(0, Keys).ToDictionary(number => $"k'{number}", _ => draw.Any<Everything>());
            await Task.WhenAll(values.Select(pair => node.Client.Specimen(pair.Key).SetAsync(pair.Value, Token)));
            var read = new ReadBack(isText: schema != "main");

            RequireSame(values, (await node.SqlAsync($"from {schema}.Specimen")).Rows, read);

            // Parquet has no number with more than 38 digits.
            string file = node.PathOf($"{seed}.parquet");
            string statement = $"select key, struct_update(value, Wide := null) as value from {schema}.Specimen";
            Assert.Empty((await node.ToolAsync("sql", statement, "-o", file)).Done);
            RequireSame(values.ToDictionary(pair => pair.Key, pair => pair.Value with { Wide = null }), ReadParquet(file), read);
            Assert.DoesNotMatch(@"UUID|TIME_|NANOS=Nano|UINT|INTERVAL|ENUM|AdjustedToUTC=0", ParquetTypes(file));
        }
    }

    [Fact]
    public async Task Describe_GivesTheSameTypes_WhateverTheValues()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Specimen>());
        const string Statement = "select column_type from (describe select value.Money, value.Numbers.Size, value.Numbers.UBig, value.Times.Moment, "
            + "value.Times.Clock, value.Times.Span, value.Texts.Id, value.Texts.Json, value.Texts.Bytes, value.Sequences.Points, value.Maps.ByEnum, "
            + "value.Shapes.Pet, value.Shapes.Chain from Specimen)";
        for (int level = 0; level <= Draw.Wildest; level++)
        {
            var draw = new Draw(new Random(level), level);
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => node.Client.Specimen($"{key}").SetAsync(draw.Any<Everything>(), Token)));

            Assert.Equal(
                [
                    "DECIMAL(28,9)", "Size", "HUGEINT", "TIMESTAMP WITH TIME ZONE", "TIMESTAMP WITH TIME ZONE", "INTERVAL", "UUID", "JSON", "BLOB",
                    "STRUCT(X BIGINT, Y BIGINT)[]", "MAP(Size, BOOLEAN)",
                    """STRUCT("$type" VARCHAR, Bird STRUCT(Flies BOOLEAN, Legs BIGINT), Animal STRUCT(Legs BIGINT))""",
                    """STRUCT("Next" JSON, Number BIGINT)""",
                ],
                (await node.SqlAsync(Statement)).Rows.Select(row => row.GetProperty("column_type").GetString()));
        }

        (await node.SqlAsync("from Specimen")).Fails("Specimen.value cannot be read for the key");
    }

    [Fact]
    public async Task Select_OfLongListsInManyChunks_LosesNoItem()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Specimen>());
        List<List<string?>?> nested =
            [.. Enumerable.Range(0, 5_000).Select(n => n % 7 == 0 ? null : new List<string?> { null, $"item number {n:d6}" })];
        var sequences = new Sequences(null, nested, null, null, null, [], null, null, default, null, null, null, null, null);
        var value = new Everything(null, null, null, null, sequences, null, null, 0);
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => node.Client.Specimen($"{key}").SetAsync(value, Token)));

        ToolRun run = await node.SqlAsync("select value.Sequences.Nested as nested, count(*) as copies from Specimen group by all");

        JsonElement row = Assert.Single(run.Rows);
        Assert.Equal(Keys, row.GetProperty("copies").GetInt32());
        Assert.Equal(JsonSerializer.Serialize(nested), row.GetProperty("nested").GetRawText());
    }

    internal static JsonElement[] ReadParquet(string file)
    {
        using var database = new Database(Path.GetDirectoryName(file)!, 256 << 20);
        using var output = new StringWriter();
        var options = new SqlOptions(null, SqlFormat.JsonLines, database.MemoryBytes);
        TextResult.Write(database, new Query(database, $"from read_parquet({SqlText.Literal(file)})"), options, output, Token);
        return new ToolRun(0, output.ToString(), "").Rows;
    }

    private static string ParquetTypes(string file)
    {
        using var database = new Database(Path.GetDirectoryName(file)!, 256 << 20);
        return string.Join(' ', database.ReadTexts($"select concat(converted_type, logical_type) from parquet_schema({SqlText.Literal(file)})"));
    }

    private static void RequireSame(Dictionary<string, Everything> values, JsonElement[] rows, ReadBack read)
    {
        Assert.Equal(values.Keys.Order(), rows.Select(row => row.GetProperty("key").GetString()).Order());
        foreach (JsonElement row in rows)
        {
            read.Same(typeof(Everything), values[row.GetProperty("key").GetString()!], row.GetProperty("value"), "Specimen.value");
        }
    }
}
