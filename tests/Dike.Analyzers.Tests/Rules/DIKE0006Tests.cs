using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0006Tests
{
    [SampledTheory]
    [InlineData("[Command] public int A() => [|Rate()|]; [Nondeterministic] private static int Rate() => 1;")]
    [InlineData("[Command] public int A() => [|Bank.Rate|]; [Nondeterministic] private static class Bank { public static int Rate => 1; }")]
    [InlineData("[Command] public int A() => [|Deep()|]; private static int Deep() => Rate; [Nondeterministic] private static int Rate => 1;")]
    [InlineData("[Command] public int A() => [|Pick().Rate()|]; private static IBank Pick() => new Bank(); private interface IBank { int Rate(); } "
        + "private class Bank : IBank { [Nondeterministic] public int Rate() => 1; }")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0006", members);

    [Theory]
    [InlineData("[Command] public Reply<int> A() => Reply.From(reply => Rate()); [Nondeterministic] private static int Rate() => 1;")]
    [InlineData("[Command] public int A() => Bank.Fee(); [Nondeterministic] private static class Bank { [Deterministic] public static int Fee() => 1; }")]
    [InlineData("[Command] public int A() => Timed(); [Deterministic] private static int Timed() { Stopwatch.StartNew(); return 1; }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
