using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

/// <summary>Machines with several handlers. The generator's PlainObjectTests run those with one against the plain object.</summary>
public sealed class DIKE0079Tests
{
    private const string Members = """
        public sealed class Entry { public int N; }
        readonly StateList<Entry> entries = [];
        [Transient] object? last;
        """;

    [Theory]
    [InlineData("[Command] public void A() => last = entries[0]; [Command] public void B() => ((Entry)last!).N++;", 1)]
    [InlineData("[Query] public int A() => ((Entry)(last ??= entries[0])).N;", 1)]
    [InlineData("[Command] public void A() { if (last is null) Keep(1); } void Keep(int n) { if (n > 0) Keep(n - 1); last = entries[n]; }", 1)]
    [InlineData("[Command] public void A() { last = entries[0]; ((Entry)last).N++; } [Command] public void B() => entries.Add(new());", 0)]
    public async Task ReferenceThatOutlivesItsHandler_IsReported(string handlers, int count)
    {
        IEnumerable<Diagnostic> found = await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(Verify.InMachine(Members + handlers)));
        Assert.Equal(count, found.Count(one => one.Id == "DIKE0079"));
    }
}
