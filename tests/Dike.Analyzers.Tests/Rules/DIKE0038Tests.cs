using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0038Tests
{
    [SampledTheory]
    [InlineData("[Command] public double A(double d) => [|Math.Exp(d)|] + [|double.Sin(d)|];")]
    [InlineData("[Command] public int A() => [|System.Numerics.Vector<int>.Count|];", DiagnosticSeverity.Error)]
    [InlineData("[Command] public double A(double d) => [|Grow(d)|]; static T Grow<T>(T n) where T : System.Numerics.IExponentialFunctions<T> => T.Exp(n);")]
    [InlineData("[Command] public double A(double d, int n) => [|Math.Pow(2, d)|] + [|double.Pow(10, n)|] + [|MathF.Pow(10, 30)|];")]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0038", members, severity);

    [SampledTheory]
    [InlineData("[Command] public double A(double d) => Math.Sqrt((d * d) + 1) / Math.Round(d, 2) % Math.PI;")]
    [InlineData("[Command] public long A(int n) => (long)System.Numerics.BigInteger.Pow(2, n) + int.Log2(n);")]
    [InlineData("[Command] public double A(double d) => Root(d); static T Root<T>(T n) where T : System.Numerics.IRootFunctions<T> => T.Sqrt(n + T.One);")]
    [InlineData("[Command] public double A(int n) => Math.Pow(2, n - 1) + double.Pow(2, Math.Min(n, 6)) + Math.Pow(10, 6);")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
