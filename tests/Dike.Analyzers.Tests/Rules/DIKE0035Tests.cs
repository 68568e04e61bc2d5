using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0035Tests
{
    [Theory]
    [InlineData("[Command] public void A() => [|Work(default)|]; private static void Work(CancellationToken token) => token.ThrowIfCancellationRequested();")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0035", members);

    [Theory]
    [InlineData("[Command] public Reply A() => Reply.Done.Then(reply => reply.CancellationToken.ThrowIfCancellationRequested());")]
    [InlineData("[Command] public void A() => Work(CancellationToken.None); private static void Work(CancellationToken token) { }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
