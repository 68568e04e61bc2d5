using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0042Tests
{
    [Theory]
    [InlineData("[Command] public void A() => slots = [|GC.AllocateUninitializedArray<int>(4)|];")]
    [InlineData("[Command] public int A() => [|numbers.Capacity|];")]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0042", members, severity);

    [Theory]
    [InlineData("[Command] public int A() { Span<int> few = stackalloc int[4]; return few[0]; }")]
    [InlineData("[Command] public void A(int n) { numbers.Capacity = n; stock.EnsureCapacity(n); }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
