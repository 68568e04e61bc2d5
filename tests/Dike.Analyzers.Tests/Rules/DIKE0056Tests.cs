using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0056Tests
{
    [Theory]
    [InlineData("[Command] public void A() => [|B()|]; [Command] public void B() => count++;")]
    [InlineData("[Command] public void A() => [|Help()|]; private void Help() => B(); [Command] public void B() => count++;")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0056", members);

    [Theory]
    [InlineData("[Command] public int A() => B() + 1; [Query] public int B() => count;")]
    [InlineData("[Command] public void A() => Bump(); [Command] public void B() => Bump(); private void Bump() => count++;")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
