using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0038Tests
{
    [Theory]
    [InlineData("[Command] public double A(double d) => [|Math.Exp(d)|] + [|double.Sin(d)|];")]
    [InlineData("[Command] public int A() => [|System.Numerics.Vector<int>.Count|];", DiagnosticSeverity.Error)]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0038", members, severity);

    [Theory]
    [InlineData("[Command] public double A(double d) => Math.Sqrt((d * d) + 1) / Math.Round(d, 2) % Math.PI;")]
    [InlineData("[Command] public long A(int n) => (long)System.Numerics.BigInteger.Pow(2, n) + int.Log2(n);")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
