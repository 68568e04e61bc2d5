using System.Diagnostics;
using System.Text.Json;

namespace Dike.Sql.Tests.Differential;

/// <summary>The property: a statement gives the rows that C# computes, and that PostgreSQL gives. It may only refuse to round money.</summary>
public sealed class DifferentialTests
{
    private const int Rows = 24;
    private const int UnionsOfSums = 10;

    /// <summary>What PostgreSQL has no type for.</summary>
    private static readonly string[] OnlyInDike = ["Rights", "Build", "tariff"];

    private static readonly (string Type, string Members)[] PostgresColumns =
    [
        ("bigint", "Id I8 U8 I16 U16 I32 U32 I64"), ("numeric", "U64 I128 U128 Big"), ("numeric(28, 9)", "Price Fee Rebate Fortune"),
        ("boolean", "Flag"), ("real", "F16 F32"), ("float8", "F64"), ("grade", "Level Raised"), ("text", "Title Letter Link"), ("uuid", "Tag"),
        ("timestamptz", "Clock Start Finish Far"), ("date", "Born"), ("time", "Opens"), ("interval", "Took"), ("json", "Doc"),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Statements_GiveTheAnswersOfCSharp()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Sampled>());
        for (int seed = 0; seed < Tier.Pick(quick: 1, full: 20); seed++)
        {
            await CheckAsync(node, seed);
        }
    }

    [Fact]
    public async Task Statements_GiveTheAnswersOfPostgres()
    {
        bool isOwnServer = Environment.GetEnvironmentVariable("DIKE_POSTGRES_TEST") is not null;
        Assert.SkipUnless(isOwnServer && Environment.GetEnvironmentVariable("PGHOST") == "127.0.0.1", "Run .ci/postgres.");
        await using OneNode node = await OneNode.StartAsync(machines => machines.AddRing<Sampled>());
        for (int seed = 100; seed < 106; seed++)
        {
            (Sample[] rows, Question[] asked) = await CheckAsync(node, seed);
            asked = Array.FindAll(asked, question => !OnlyInDike.Any(word => question.Sql.Contains(word, StringComparison.Ordinal)));
            string script = node.PathOf($"{seed}.sql");
            await File.WriteAllLinesAsync(
                script, [TableOf(rows), .. asked.Select(question => $"select coalesce(jsonb_agg(q), '[]') from ({question.Sql}) q;")], Token);

            string[] answers = await RunPsqlAsync(script);

            Assert.Equal(asked.Length, answers.Length);
            Assert.All(asked.Zip(answers), pair => RequireSame(pair.First, [.. JsonElement.Parse(pair.Second).EnumerateArray()]));
        }
    }

    /// <summary>Returns the rows, and the statements that the tool has answered as C# does.</summary>
    private static async Task<(Sample[] Rows, Question[] Answered)> CheckAsync(OneNode node, int seed)
    {
        var random = new Random(seed);
        Sample[] rows = [.. Enumerable.Range(0, Rows).Select(id => Sample.Of(id, random))];
        await Task.WhenAll(rows.Select(row => node.Client.Sampled($"{row.Id}").SetAsync(row, Token)));
        await using OpenSession session = await OpenSession.OfAsync(await node.BackUpAsync($"{seed}.dikebak"));
        var draw = new Questions(rows, random);
        Question[] questions = [.. draw.Draw(), .. Enumerable.Range(0, UnionsOfSums).Select(_ => draw.UnionOfSums())];
        List<Question> answered = [];
        foreach (Question question in questions)
        {
            ToolRun run = await session.AskAsync($"with t as (select unnest(\"sample\") from Sampled) {question.Sql}");
            if (!run.Error.Contains("would lose places", StringComparison.Ordinal))
            {
                Assert.True(run.Code == 0, $"Seed {seed}: {question.Sql}\n{run.Error}");
                RequireSame(question, run.Rows);
                answered.Add(question);
            }
        }

        Assert.InRange(questions.Length - answered.Count, 0, questions.Length / 10);
        return (rows, [.. answered]);
    }

    private static void RequireSame(Question question, JsonElement[] answer)
    {
        object?[][] expected = [.. question.Rows];
        Assert.True(expected.Length == answer.Length, $"{question.Sql}\nhas {answer.Length} rows, not {expected.Length}.");
        foreach ((object?[] values, JsonElement row) in expected.Zip(answer))
        {
            IEnumerable<object?> read = row.EnumerateObject().Select((cell, index) => Values.Read(cell.Value, values[index]));
            Assert.True(values.SequenceEqual(read), $"{question.Sql}\nhas {row}, not {string.Join(", ", values.Select(Values.Literal))}.");
        }
    }

    /// <summary>It lasts as long as the connection.</summary>
    private static string TableOf(Sample[] rows) =>
        $"""
        begin;
        set timezone to 'UTC';
        create type grade as enum ('Low', 'Normal', 'High', 'Urgent');
        create type charge as (amount numeric(28, 9), level grade);
        create function epoch_us(span interval) returns numeric
            return extract(day from span) * 86400000000 + extract(epoch from span - date_trunc('day', span)) * 1000000;
        create table t as {string.Join(" union all ", rows.Select(RowOf))};
        """;

    private static string RowOf(Sample row)
    {
        IEnumerable<string> scalars =
            from column in PostgresColumns
            from name in column.Members.Split(' ')
            select $"{Values.Literal(Terms.Members(name)[0].Of(row))}::{column.Type} as {name}";
        return $"select {string.Join(", ", scalars)}, '\\x{Convert.ToHexString(row.Bytes)}'::bytea as bytes, "
            + $"array[{Items(row.Fees.Cast<object>())}]::numeric(28, 9)[] as fees, array[{Items(row.Levels.Cast<object>())}]::grade[] as levels, "
            + $"row({Items([row.Charge.Amount, row.Charge.Level])})::charge as charge";

        static string Items(IEnumerable<object> items) => string.Join(", ", items.Select(item => Values.Literal(Values.Of(item))));
    }

    private static async Task<string[]> RunPsqlAsync(string script)
    {
        var start = new ProcessStartInfo("psql", ["-XAtq", "-v", "ON_ERROR_STOP=1", "-f", script])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process psql = Process.Start(start)!;
        string[] output = await Task.WhenAll(psql.StandardOutput.ReadToEndAsync(Token), psql.StandardError.ReadToEndAsync(Token));
        await psql.WaitForExitAsync(Token);
        Assert.True(psql.ExitCode == 0, output[1]);
        return output[0].TrimEnd('\n').Split('\n');
    }
}
