using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0055Tests
{
    [Theory]
    [InlineData("[Command] public bool A(int n) => [|Even(n)|]; private static bool Even(int n) => n == 0 || Odd(n - 1); private static bool Odd(int n) => n != 0 && Even(n - 1);")]
    [InlineData("[Command] public void A() { [|while (true) { foreach (int n in numbers) break; }|] }")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0055", members);

    [Theory]
    [InlineData("[Command] public int A(int a, int b) => Gcd(a, b); private static int Gcd(int a, int b) => b == 0 ? a : Gcd(b, a % b);")]
    [InlineData("""[Command] public int A(string s) => Nest(s, 0); private static int Nest(string s, int depth) => depth > 32 || s == "" ? depth : Nest(s[1..], depth + 1);""")]
    [InlineData("[Command] public int A() => Down(10); private static int Down(int n) => n == 0 ? 0 : Down(n - 1);")]
    [InlineData("[Command] public void A() { while (true) { if (++count > 9) break; } for (;;) { if (count-- < 0) return; } }")]
    [InlineData("[Command] public int A() => Left() + Right(); private int Left() => Both(); private int Right() => Both(); private int Both() => count;")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
