using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0047Tests
{
    [Theory]
    [InlineData("[Command] public void A(Item item) => name = [|JsonSerializer.Serialize(item)|];")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0047", members);

    [Theory]
    [InlineData("[Command] public Item? A(string s) => JsonSerializer.Deserialize<Item>(s);")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
