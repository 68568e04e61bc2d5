using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0057Tests
{
    [Theory]
    [InlineData("[Command] public Reply A() { Reply done = Reply.Done; [|done.Then(reply => Console.WriteLine())|]; return done; }")]
    [InlineData("""[Command] public void A() => [|Check()|]; private Reply Check() => count > 0 ? Reply.Done : Reply.Reject("no");""")]
    [InlineData("""[Command] public Reply A() { Reply no = [|Reply.Reject("no")|]; return Reply.Done; }""")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0057", members);

    [Theory]
    [InlineData("[Command] public Reply A() { Reply done = Reply.Done; done = done.Then(reply => Console.WriteLine()); return done; }")]
    [InlineData("[Command] public void A() => _ = Check(); private Reply Check() => Reply.Done;")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
