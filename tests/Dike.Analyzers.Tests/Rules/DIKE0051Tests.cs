using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0051Tests
{
    [SampledTheory]
    [InlineData("[Command] public Reply<int> A() => Reply.From(reply => [|count|] + [|numbers|].Count);")]
    [InlineData("[Command] public Reply<int> A() => Reply.From(reply => [|Twice|]); private int Twice => 2 * count;")]
    [InlineData("[Command] public Reply A() => Reply.Done.Then([|Show|]); private void Show(ReplyContext reply) => Console.WriteLine(name);")]
    [InlineData("[Command] public Reply A() => Reply.Done.Then(reply => Console.WriteLine([|this|]));")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0051", members);

    [SampledTheory]
    [InlineData("[Command] public Reply<int> A() { int now = count; return Reply.From(reply => now); }")]
    [InlineData("""
        private readonly Item item; private string Title { get; } public Auction() => (item, Title) = (new("a", 1), "a");
        [Command] public Reply A() => Reply.Done.Then(reply => Console.WriteLine(item + Title));
        """)]
    [InlineData("private readonly Order first = new(); [Command] public Reply A() => Reply.Done.Then(reply => Console.WriteLine(first.Id + nameof(count)));")]
    [InlineData("[Command] public Reply A(string s) => Reply.Done.Then(reply => Show(s)); private void Show(string s) => Console.WriteLine(s);")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [SampledTheory(IsSlow = true)]
    [InlineData(
        "[Command] public Reply<int> A() => Reply.From(reply => count * count + numbers.Count);",
        "[Command] public Reply<int> A() { var countNow = count; var numbersCountNow = numbers.Count; return Reply.From(reply => countNow * countNow + numbersCountNow); }")]
    [InlineData(
        "[Command] public Reply<int> A(bool b) { if (b) return Reply.From(reply => numbers.Sum()); return 0; }",
        "[Command] public Reply<int> A(bool b) { if (b) { List<int> numbersNow = [.. numbers]; return Reply.From(reply => numbersNow.Sum()); } return 0; }")]
    [InlineData(
        """[Command] public Reply<int> A() { return Reply.From(reply => stock["a"]); }""",
        """[Command] public Reply<int> A() { Dictionary<string, int> stockNow = new(stock, stock.Comparer); return Reply.From(reply => stockNow["a"]); }""")]
    [InlineData(
        "readonly OrderedDictionary<int, int> line = []; [Command] public Reply<int> A() { return Reply.From(reply => line[1]); }",
        "readonly OrderedDictionary<int, int> line = []; [Command] public Reply<int> A() { OrderedDictionary<int, int> lineNow = new(line, line.Comparer); return Reply.From(reply => lineNow[1]); }")]
    [InlineData("[Command] public Reply<int> A() => Reply.With(++count).Then(reply => Console.WriteLine(count));", null)]
    [InlineData("[Command] public Reply<int> A() => Reply.From(reply => open.Sum(o => o.Amount));", null)]
    [InlineData("int Mean => 9 / count; [Command] public Reply A(bool any) { return Reply.Done.Then(reply => { if (any) Console.WriteLine(Mean); }); }", null)]
    public Task Fix_MendsAllOrIsNotOffered(string members, string? expected) => Shop.FixesAsync<CaptureFixProvider>(members, expected);
}
