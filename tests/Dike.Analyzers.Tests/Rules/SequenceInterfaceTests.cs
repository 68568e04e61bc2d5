using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

/// <summary>A collection behind a sequence interface becomes an array, and loses its source, comparer and class.</summary>
public sealed class SequenceInterfaceTests
{
    [SampledTheory]
    [InlineData("public M() => held = map.Values;")]
    [InlineData("public M() => held = map.Keys;")]
    [InlineData("public M() => held = large.Values;")]
    [InlineData("public M() => held = set;")]
    [InlineData("readonly List<List<string>> own = [[]]; public M() => held = own[0].Skip(1); [Command] public void A() => own[0].Clear();")]
    [InlineData("public M() => held = limit switch { 0 => map.Keys, _ => Fixed };")]
    [InlineData("readonly List<IEnumerable<string>> own; public M() => own = [map.Keys];")]
    [InlineData("public M() => held = set.GetViewBetween(\"a\", \"b\");")]
    [InlineData("public M() => held = map.Values.Where(one => one != \"\").Take(3);")]
    [InlineData("public M() => held = from one in list select one + one;")]
    [InlineData("public M() => held = Fixed.Concat(list);")]
    [InlineData("public M() => held = Fixed.Where(one => one.Length > limit);")]
    [InlineData("public M() => held = Fixed.Where(set.Contains);")]
    [InlineData("public M() => held = Walk(); IEnumerable<string> Walk() { foreach (string one in list) yield return one; }")]
    [InlineData("IEnumerable<string> Top => list.Take(3); [Command] public void A() => held = Top;")]
    [InlineData("[Command] public void A() { var rest = list.Skip(1); held = rest.Take(1); }")]
    [InlineData("[Command] public void A() { var rest = list.Skip(1); held = rest; }")]
    [InlineData("[Command] public void A() => many[1] = list.Skip(1);")]
    [InlineData("[Command] public void A() => many.Add(1, map.Keys);")]
    [InlineData("public sealed record Box(IEnumerable<string> All); Box? box; [Command] public void A() => box = new(list.Skip(1));")]
    public async Task LostSource_IsFlagged(string members) => Assert.Equal(["DIKE0065"], await SaidAsync(members));

    [SampledTheory]
    [InlineData("readonly IReadOnlyCollection<string> own = new HashSet<string>(NOCASE) { \"a\" };")]
    [InlineData("public IEnumerable<string> Own { get; } = new SortedSet<string>(NOCASE);")]
    [InlineData("public M() => held = ImmutableHashSet.Create<string>(NOCASE).Add(\"a\");")]
    [InlineData("public M() => held = new Dictionary<string, int>(NOCASE).Keys;")]
    [InlineData("public M() => held = new HashSet<string>(NOCASE).AsReadOnly();")]
    [InlineData("static readonly HashSet<string> Denied = new(NOCASE); public M() => held = Denied;")]
    [InlineData("static IReadOnlyCollection<string> Make() => new HashSet<string>(NOCASE); public M() => held = Make();")]
    [InlineData("[Command] public void A() { var made = list.ToHashSet(NOCASE); held = made; }")]
    [InlineData("[Command] public void A() => many[1] = list.ToHashSet(NOCASE);")]
    [InlineData("readonly Dictionary<int, IEnumerable<string>> own = new() { [1] = new HashSet<string>(NOCASE) };")]
    [InlineData("[Command] public void A() => ((List<string>)held).Add(\"a\");")]
    [InlineData("[Command] public void A() => (held as ISet<string>)?.Add(\"a\");")]
    [InlineData("[Command] public void A() { if (held is Queue<string> queue) queue.Clear(); }")]
    public async Task LostComparerOrClass_IsFlagged(string members) => Assert.Equal(["DIKE0073"], await SaidAsync(members));

    [SampledTheory]
    [InlineData("public IEnumerable<string> All => map.Values; [Query] public IEnumerable<string> A() => list.Skip(1);")]
    [InlineData("[Command] public void A() { held = map.Values.ToList(); many[1] = [.. list.Skip(1)]; }")]
    [InlineData("[Command] public void A(string one) => held = held.Append(one).Take(limit);")]
    [InlineData("[Command] public void A(List<string> given) => held = given.Distinct(NOCASE);")]
    [InlineData("[Command] public void A() => held = list.ToArray().Where(one => one != \"\");")]
    [InlineData("[Command] public void A() => list.AddRange(map.Values.Skip(1));")]
    [InlineData("[Command] public void A() => held = list.ToHashSet(NOCASE).ToArray();")]
    [InlineData("[Command] public void A() => held = new SortedSet<string>(list, StringComparer.Ordinal);")]
    [InlineData("[Command] public void A() => held = list.ToHashSet();")]
    [InlineData("[Command] public int A() => held is not null and string[] ? (held as List<string> ?? held.ToList()).Count : 0;")]
    [InlineData("readonly HashSet<string> own = new(NOCASE); public IReadOnlyCollection<string> Own => own;")]
    [InlineData("[Transient] readonly IEnumerable<string> own; public M() => own = map.Values;")]
    [InlineData("class Box(IEnumerable<string> all) { public string[] All = [.. all]; } Box? box; [Command] public void A() => box = new(map.Keys);")]
    public async Task RightCode_IsQuiet(string members) => Assert.Empty(await SaidAsync(members));

    private static async Task<IEnumerable<string>> SaidAsync(string members)
    {
        string source = Verify.WithUsings($$"""
            [StateMachine]
            public sealed partial class M
            {
                static readonly string[] Fixed = ["a"];
                readonly SortedDictionary<string, string> map = new(StringComparer.Ordinal);
                readonly SortedSet<string> set = new(StringComparer.Ordinal);
                readonly StateDictionary<string, string> large = [];
                readonly List<string> list = [];
                readonly Dictionary<int, IEnumerable<string>> many = [];
                IEnumerable<string> held = [];
                int limit;
                [Command] public void Put(string one) { map[one] = large[one] = one; set.Add(one); list.Add(one); limit++; }
                {{members.Replace("NOCASE", "StringComparer.OrdinalIgnoreCase", StringComparison.Ordinal)}}
            }
            """);
        return (await AnalyzerRun.DiagnosticsAsync(source)).Select(one => one.Id).Where(id => id is "DIKE0065" or "DIKE0073" or "DIKE0000");
    }
}
