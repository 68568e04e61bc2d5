using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0067Tests
{
    private const string Map = "Dictionary<string, int>";

    [SampledTheory]
    [InlineData("Queue<int>", "HashSet<int>", "[|all.ToHashSet()|]", "all = new(saved)")]
    [InlineData("List<int>", "HashSet<int>", "[|[.. all]|]", "all = [.. saved]")]
    [InlineData("List<int>", "(int Count, ImmutableHashSet<int> All)", "(all.Count, [|all.Where(n => n > 0).ToImmutableHashSet()|])", "all = [.. saved.All]")]
    [InlineData("OrderedDictionary<string, int>", Map, "[|new(all)|]", "all = new(saved)")]
    [InlineData("List<string>", "Saved", "new([|all.ToDictionary(name => name, name => name.Length)|])", "all = [.. saved.All.Keys]")]
    [InlineData("List<string>", "Saved", "new([]) { All = [|all.Select(name => (name, 1)).ToDictionary()|] }", "all = [.. saved.All.Keys]")]
    public Task OnlyAsAHashCollection_IsFlagged(string field, string snapshot, string export, string import) => VerifyAsync(field, snapshot, export, import);

    [SampledTheory]
    [InlineData("List<int>", "int[]", "[.. all]", "all = [.. saved]")]
    [InlineData("List<int>", "int[]", "all.ToHashSet().ToArray()", "all = [.. saved]")]
    [InlineData("List<int>", "SortedSet<int>", "new(all)", "all = [.. saved]")]
    [InlineData("HashSet<int>", "HashSet<int>", "[.. all]", "all = saved")]
    [InlineData("List<int>", "HashSet<int>", "[.. all]", "all = [.. saved.Order()]")]
    [InlineData("List<int>", "(int[] All, HashSet<int>)", "([.. all], [.. all])", "all = [.. saved.All]")]
    [InlineData("string[]", Map, "all.Select((name, place) => (name, place)).ToDictionary()", "all = Placed(saved)")]
    [InlineData("string[]", Map, "all.Index().ToDictionary(one => one.Item, one => one.Index)", "all = Placed(saved)")]
    [InlineData("List<int>", "HashSet<int>", "[.. all]", "all = [.. new SortedSet<int>(saved)]")]
    [InlineData("string[]", Map, "all.ToDictionary(name => name, name => name.Length)", "all = Placed(saved)")]
    [InlineData("int[]", "HashSet<int>", "[.. all]", "saved.ToList().ForEach(n => all[n] = n)")]
    [InlineData("List<string>", Map, "all.Select((name, place) => (name, place)).ToDictionary()", "all = [.. Enumerable.Range(0, saved.Count).Select(place => saved.Single(one => one.Value == place).Key)]")]
    public Task NearMiss_IsQuiet(string field, string snapshot, string export, string import) => VerifyAsync(field, snapshot, export, import);

    private static Task VerifyAsync(string field, string snapshot, string export, string import) => Verify.SourceAsync($$"""
        public sealed record Saved(Dictionary<string, int> All);

        [StateMachine]
        public sealed partial class M : ISnapshotState<{{snapshot}}>
        {
            private {{field}} all = [];
            public {{snapshot}} Export() => {{export.Replace("[|", "{|DIKE0067:", StringComparison.Ordinal).Replace("|]", "|}", StringComparison.Ordinal)}};
            public void Import({{snapshot}} saved) => {{import}};
            private static string[] Placed(Dictionary<string, int> places) { string[] names = new string[places.Count]; foreach (var one in places) names[one.Value] = one.Key; return names; }
        }
        """);
}
