using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0044Tests
{
    [Theory]
    [InlineData("[Command] public int A() { dynamic it = current; return [|it.Amount|]; }")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0044", members);

    [Theory]
    [InlineData("[Command] public int A() { object it = current; return it is Order order ? order.Amount : 0; }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
