using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0034Tests
{
    [SampledTheory]
    [InlineData("[Command] public int A() => [|Task.Run(() => 1).Result|];")]
    [InlineData("[Command] public void A() => [|Later()|]; private static async void Later() => await Task.CompletedTask;")]
    [InlineData("[Command] public int A() => [|numbers.AsParallel().Sum()|];")]
    [InlineData("[Command] public void A() { lock ([|numbers|]) { [|Interlocked.Increment(ref count)|]; } }", DiagnosticSeverity.Info)]
    [InlineData("[Command] public void A() => [|Later()|]; static async void Later() { await using var stream = new MemoryStream(); }")]
    [InlineData("[Command] public void A() => [|Later()|]; static async void Later() { await using (new MemoryStream()) { } }")]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0034", members, severity);

    [Theory]
    [InlineData("[Command] public Reply A() => Reply.Done.Then(async reply => await Task.Run(() => Thread.Yield()));")]
    [InlineData("[Command] public int A() => new Lazy<int>(() => 1).Value;")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
