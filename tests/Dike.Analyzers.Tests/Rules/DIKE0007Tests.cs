using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0007Tests
{
    [Theory]
    [InlineData("[Command] public int A() => [|Pick()!.Rate()|]; private static IBank? Pick() => null; public interface IBank { int Rate(); }")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0007", members, DiagnosticSeverity.Info);

    [Theory]
    [InlineData("[Command] public int A() => Pick().Rate(); private static IBank Pick() => new Bank(); public interface IBank { int Rate(); } "
        + "private class Bank : IBank { public int Rate() => 1; }")]
    [InlineData("[Command] public int A(IReadOnlyList<int> all) => all[0] + all.Count;")]
    [InlineData("[Command] public int A() { Twice f = n => 2 * n; return f(1); } private delegate int Twice(int n);")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
