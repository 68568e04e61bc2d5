using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0078Tests
{
    [SampledTheory]
    [InlineData("return (1, QUERY);", 1)]
    [InlineData("return new { All = QUERY.Skip(1) };", 1)]
    [InlineData("var all = QUERY; return new Receipt(all);", 1)]
    [InlineData("return new Box { All = QUERY };", 1)]
    [InlineData("return new[] { QUERY };", 1)]
    [InlineData("return (1, from key in keys select Add(tx, key));", 1)]
    [InlineData("QUERY;", 1)]
    [InlineData("_ = QUERY;", 1)]
    [InlineData("outer = QUERY;", 1)]
    [InlineData("return (1, QUERY.ToList());", 0)]
    [InlineData("return new Receipt([.. QUERY]);", 0)]
    [InlineData("return new List<int>(QUERY);", 0)]
    [InlineData("var all = QUERY; foreach (int one in all) { }", 0)]
    [InlineData("return (1, QUERY.ToList().Select(one => one + 1));", 0)]
    [InlineData("return keys.SelectMany(_ => QUERY).ToArray();", 0)]
    public async Task Query_IsFlaggedUnlessItRunsInTheDelegate(string body, int warnings)
    {
        string source = Verify.WithUsings($$"""
            record Receipt(IEnumerable<int> All);
            class Box { public IEnumerable<int>? All { get; init; } }
            static class Caller
            {
                static int Add(IDikeTransaction tx, string key) => 0;
                static Task Run(IDikeClient dike, string[] keys)
                {
                    IEnumerable<int> outer;
                    return dike.TransactAsync(tx => { {{body.Replace("QUERY", "keys.Select(key => Add(tx, key))", StringComparison.Ordinal)}} });
                }
            }
            """);

        Assert.Equal(Enumerable.Repeat("DIKE0078", warnings), (await AnalyzerRun.DiagnosticsAsync(source)).Select(one => one.Id));
    }
}
