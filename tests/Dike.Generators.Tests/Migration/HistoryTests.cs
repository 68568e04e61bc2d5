using System.Reflection;
using Dike.Generators.Tests.Consumers;
using Dike.Migration;
using Dike.Node.Replicated;
using static Dike.Generators.Tests.Migration.Builds;
using static Dike.Generators.Tests.Migration.MigrationCases;

namespace Dike.Generators.Tests.Migration;

/// <summary>Builds of one machine, in which a value meets migration methods that were renamed, replaced or deleted.</summary>
public sealed class HistoryTests
{
    private const string Both = """[RenamedFrom("s"), RenamedFrom("ms")]""";
    private const string Merge = "record O(int a, int b); record N(int sum); [Migrate] static N Add(O o) => new(o.a + o.b);";

    private static readonly Dictionary<string, string> Sources = new()
    {
        ["Seconds"] = "long s; void Fill() => s = 30;",
        ["Ms"] = """[RenamedFrom("s")] long ms; [Migrate("ms")] static long FromSeconds(long old) => old * 1000; void Fill() => ms = 30_000;""",
        ["Renamed"] = Both + """long ttl; [Migrate("ttl")] static long ToTtl(long s) => s * 1_000; void Fill() => ttl = 30_000;""",
        ["MethodRenamed"] = """[RenamedFrom("s")] long ms; [Migrate("ms")] static long Scale(long old) => old * 1000; void Fill() => ms = 30_000;""",
        ["Rewritten"] = Both + """long ttl; [Migrate("ttl")] static long ToTtl(long s) => 1000 * s; void Fill() => ttl = 30_000;""",
        ["RewrittenFrom"] = Both + """long ttl; [Migrate("ttl", From = "s")] static long ToTtl(long s) => 1000 * s; void Fill() => ttl = 30_000;""",
        ["Us"] = """[RenamedFrom("ms")] long us; [Migrate("us")] static long FromMs(long old) => old * 1000; void Fill() => us = 30_000_000;""",
        ["UsFrom"] = Both + """
            long us; [Migrate("us", From = "ms")] static long FromMs(long old) => old * 1000; void Fill() => us = 30_000_000;
            [Migrate("us", From = "s")] static long FromSeconds(long old) => old * 1_000_000;
            """,
        ["Span"] = Both + """TimeSpan t; [Migrate("t")] static TimeSpan FromMs(long old) => TimeSpan.FromMilliseconds(old); void Fill() { }""",
        ["Outlived"] = """[RenamedFrom("s")] long ms; void Fill() => ms = 30_000;""",
        ["Tidied"] = "long ms; void Fill() => ms = 30_000;",
        ["Reused"] = "long ms, s; void Fill() => ms = 30_000;",
        ["Cents"] = "int p; void Fill() => p = 1999;",
        ["Euros"] = """decimal p; [Migrate("p")] static decimal F(int old) => old / 100m; void Fill() => p = 19.99m;""",
        ["EurosAlone"] = "decimal p; void Fill() => p = 19.99m;",
        ["Mills"] = """long p; [Migrate("p")] static long F(int old) => old * 10; void Fill() => p = 19_990;""",
        ["MillsAlone"] = "long p; void Fill() => p = 19_990;",
        ["MillsThrowing"] = """long p; [Migrate("p")] static long F(int old) => throw new("too old"); void Fill() => p = 19_990;""",
        ["Parts"] = "int a, b; void Fill() => (a, b) = (1, 2);",
        ["Filled"] = "int a, b, sum; void Fill() => (a, b, sum) = (1, 2, 3);" + Merge,
        ["FilledAndUsed"] = "int a, b, sum; void Fill() => (a, b, sum) = (1, 2, 9);" + Merge,
        ["FilledTwice"] = """
            int a, b, product; [RenamedFrom("sum")] int total; void Fill() => (a, b, total, product) = (1, 2, 9, 2);
            record O(int a, int b); record N(int total, int product); [Migrate] static N Both(O o) => new(o.a + o.b, o.a * o.b);
            """,
        ["FilledAlone"] = "int a, b, sum; void Fill() => (a, b, sum) = (1, 2, 3);",
        ["Merged"] = "int sum; void Fill() => sum = 3;" + Merge,
        ["MergedAlone"] = "int sum; void Fill() => sum = 3;",
    };

    private static readonly Lazy<Assembly> Compiled =
        new(() => Consumer.Of([.. Sources.Select(one => $"namespace {one.Key};{Source(one.Value)}")]).Load());

    [Theory]
    [InlineData("Ms", "Renamed", AsIs)]
    [InlineData("Renamed", "Ms", AsIs)]
    [InlineData("Seconds", "Renamed", Converts)]
    [InlineData("Renamed", "Seconds", "cannot reverse")]
    [InlineData("Ms", "MethodRenamed", AsIs)]
    [InlineData("Ms", "Rewritten", "If so, add From = \"s\"")]
    [InlineData("Ms", "RewrittenFrom", AsIs)]
    [InlineData("RewrittenFrom", "Ms", AsIs)]
    [InlineData("Seconds", "RewrittenFrom", Converts)]
    [InlineData("Ms", "Us", "If not, add From = \"ms\"")]
    [InlineData("Ms", "UsFrom", Converts)]
    [InlineData("Seconds", "UsFrom", Converts)]
    [InlineData("UsFrom", "Ms", "cannot reverse")]
    [InlineData("Seconds", "Us", "lacks s")]
    [InlineData("Ms", "Span", "unclear")]
    [InlineData("Seconds", "Tidied", "lacks s")]
    [InlineData("Cents", "EurosAlone", "may change its unit")]
    [InlineData("Cents", "MillsThrowing", "too old")]
    [InlineData("Parts", "Filled", Converts)]
    [InlineData("FilledAndUsed", "FilledTwice", Converts)]
    [InlineData("Parts", "MergedAlone", "lacks a and b")]
    public void Value_IsConvertedOnceOrRefused(string from, string to, string outcome) => AssertOutcome(outcome, Of(from), Of(to));

    [Theory]
    [InlineData("Ms", "Us", Converts)]
    [InlineData("Ms", "Renamed", "unclear")]
    [InlineData("Ms", "Ms", AsIs)]
    public void DataOfAnEarlierRelease_ConvertsAsItDid_ButNotTwice(string from, string to, string outcome) =>
        AssertOutcome(outcome, Of(from), Of(to), Of(from).Released());

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Ms", "Outlived", "Keep FromSeconds, or also delete [RenamedFrom(\"s\")]")]
    [InlineData("Ms", "Tidied", null)]
    [InlineData("Ms", "Reused", "Give it another name")]
    [InlineData("Mills", "MillsAlone", "Keep F; it may throw")]
    [InlineData("Mills", "MillsThrowing", null)]
    [InlineData("Euros", "EurosAlone", null)]
    [InlineData("Filled", "FilledAlone", "Keep that method")]
    [InlineData("Filled", "FilledTwice", null)]
    [InlineData("Merged", "MergedAlone", null)]
    [InlineData("Filled", "Parts", null)]
    [InlineData("Ms", "Seconds", null)]
    public void Build_ThatWouldMisreadAnOlderBackup_IsRefused(string from, string to, string? advice)
    {
        Exception? refusal = Record.Exception(() => StateMigration.RequireHistory(Of(from).Type.Schema.Text, Of(to).Type));

        Assert.Equal(advice is not null, refusal is MigrationException);
        Assert.Contains(advice ?? "", refusal?.Message ?? "", StringComparison.Ordinal);
    }

    private static MachineProbe Of(string name) => MachineProbe.Of(Compiled.Value, $"{name}.M");
}
