using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0043Tests
{
    [Theory]
    [InlineData("[Command] public unsafe long A(int n) => [|(nint)(&n)|];")]
    [InlineData("""[Command] public int A() => [|getpid()|]; [DllImport("c")] private static extern int getpid();""", DiagnosticSeverity.Error)]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0043", members, severity);

    [Theory]
    [InlineData("[Command] public unsafe int A() { fixed (int* first = slots) { return first[1] + *(byte*)first + sizeof(long); } }")]
    [InlineData("""[Command] public int A() => abs(count); [DllImport("c"), Deterministic] private static extern int abs(int n);""")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
