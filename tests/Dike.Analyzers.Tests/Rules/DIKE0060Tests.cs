using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0060Tests
{
    [Theory]
    [InlineData("[Command] public void A() { Action<ReplyContext> mail = reply => Console.WriteLine(); [|mail(null!)|]; }")]
    [InlineData("[Command] public void A() => _ = [|Reply.Done.RunAsync(null!)|];")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0060", members);

    [Theory]
    [InlineData("""[Command] public Reply A() => Reply.Done.Then(reply => Mail(reply, "a")); private static void Mail(ReplyContext reply, string to) => Console.WriteLine(to);""")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
