using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0056Tests
{
    [Theory]
    [InlineData("[Command] public void A() => [|B()|]; [Command] public void B() => count++;")]
    [InlineData("[Command] public void A() => [|Help()|]; private void Help() => B(); [Command] public void B() => count++;")]
    public Task PlainCommand_IsFlaggedAsAnInfo(string members) => Shop.FlagsAsync("DIKE0056", members, DiagnosticSeverity.Info);

    [Theory]
    [InlineData("[Command] public void A() => [|B()|]; [Command] public Reply B() => Reply.Done;")]
    [InlineData("[Command] public void A() { Reply<int> fee = [|B()|]; } [Command] public Reply<int> B() => count++;")]
    public Task DroppedReply_IsAnError(string members) => Shop.FlagsAsync("DIKE0056", members, DiagnosticSeverity.Error);

    [Theory]
    [InlineData("[Command] public int A() => [|B()|].Value; [Command] public Reply<int> B() => count++;")]
    [InlineData("[Command] public int A() => numbers.Select(n => [|B()|]).Count(); [Command] public Reply<int> B() => count++;")]
    public Task UsedReply_IsAWarning(string members) => Shop.FlagsAsync("DIKE0056", members, DiagnosticSeverity.Warning);

    [SampledTheory]
    [InlineData("[Command] public int A() => B() + 1; [Query] public int B() => count;")]
    [InlineData("[Command] public void A() => Bump(); [Command] public void B() => Bump(); private void Bump() => count++;")]
    [InlineData("[Command] public Reply<int> A() => B(1); [Command] public Reply<int> B(int n) => count += n;")]
    [InlineData("[Command] public Reply A(bool b) { return b ? B().Then(r => Console.WriteLine()) : Reply.Done; } [Command] public Reply B() => Reply.Done;")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
