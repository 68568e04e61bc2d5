using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0055Tests
{
    [SampledTheory]
    [InlineData("[Command] public bool A(int n) => [|Even(n)|]; private static bool Even(int n) => n == 0 || Odd(n - 1); private static bool Odd(int n) => n != 0 && Even(n - 1);")]
    [InlineData("[Command] public void A() { [|while (true) { foreach (int n in numbers) break; }|] }")]
    [InlineData("public class Node { public List<Node> Below = []; public virtual int Size() => 1 + Below.Sum(node => node.Size()); } Node top = new(); [Command] public int A() => [|top.Size()|];")]
    [InlineData("[Command] public int A(int n) => [|Run(new Step(), n)|]; static int Run(IStep step, int n) => step.Of(step, n); interface IStep { int Of(IStep next, int n); } "
        + "class Step : IStep { public int Of(IStep next, int n) => n == 0 ? 0 : next.Of(this, n - 1); }")]
    [InlineData("static readonly IRule Rule = new Deep(); [Command] public int A(int n) => [|Rule.Of(n)|]; interface IRule { int Of(int n); } "
        + "class Deep : IRule { public int Of(int n) => Down(n); static int Down(int n) => n == 0 ? 0 : Down(n - 1); }")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0055", members);

    [SampledTheory]
    [InlineData("[Command] public int A(int a, int b) => Gcd(a, b); private static int Gcd(int a, int b) => b == 0 ? a : Gcd(b, a % b);")]
    [InlineData("""[Command] public int A(string s) => Nest(s, 0); private static int Nest(string s, int depth) => depth > 32 || s == "" ? depth : Nest(s[1..], depth + 1);""")]
    [InlineData("[Command] public int A() => Down(10); private static int Down(int n) => n == 0 ? 0 : Down(n - 1);")]
    [InlineData("[Command] public void A() { while (true) { if (++count > 9) break; } for (;;) { if (count-- < 0) return; } }")]
    [InlineData("[Command] public int A() => Left() + Right(); private int Left() => Both(); private int Right() => Both(); private int Both() => count;")]
    [InlineData("static readonly IRule Rule = new Twice(new One()); [Command] public int A() => Rule.Of(); interface IRule { int Of(); } class One : IRule { public int Of() => 1; } "
        + "class Twice(IRule inner) : IRule { public int Of() => 2 * Ask(inner); static int Ask(IRule rule) => rule.Of(); }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
