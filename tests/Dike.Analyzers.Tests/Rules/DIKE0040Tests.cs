using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0040Tests
{
    [Theory]
    [InlineData("[Command] public bool A() => [|new WeakReference(current).IsAlive|];")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0040", members);

    [Theory]
    [InlineData("[Command] public void A() { GC.KeepAlive(current); GC.SuppressFinalize(current); }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
