using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0045Tests
{
    [Theory]
    [InlineData("private static readonly Microsoft.Extensions.Options.IOptions<Item> Options = null!; [Command] public string A() => [|Options.Value|].Name;")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0045", members);

    [Theory]
    [InlineData("[Command] public Reply A() => Reply.Done.Then(reply => reply.Services.GetService(typeof(Item)));")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
