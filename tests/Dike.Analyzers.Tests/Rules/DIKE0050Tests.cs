using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0050Tests
{
    [SampledTheory]
    [InlineData("[Command] public Reply A() => Reply.Done.Then(reply => [|count = 1|]);")]
    [InlineData("""[Command] public Reply A() => Reply.Done.Then(async reply => { await Task.Yield(); [|orders.Remove("a")|]; });""")]
    [InlineData("""[Command] public Reply A() => Reply.Done.Then(reply => { [|(count, name) = (1, "a")|]; int.TryParse("1", [|out count|]); });""")]
    [InlineData("[Command] public Reply A(string id) { Order order = orders[id]; return Reply.Done.Then(reply => [|order.Amount = 0|]); }")]
    [InlineData("[Command] public Reply A() => Reply.Done.Then([|Mark|]); private void Mark(ReplyContext reply) => current.Grow();")]
    [InlineData("[Command] public Reply A() => Reply.Done.Then([|Clearer(numbers)|]); private static Action<ReplyContext> Clearer(List<int> list) => reply => list.Clear();")]
    [InlineData("[Command] public Reply A() { return Reply.Done.Then([|Mark|]); void Mark(ReplyContext reply) => count++; }")]
    [InlineData("[Command] public Reply<Guid> A(CommandContext c) => Reply.From(reply => [|c.NewGuid()|]);")]
    [InlineData("[Command] public Reply A(string id) { Order o = orders[id]; if (o.Amount == 0) { orders.Remove(id); return Reply.Done; } return Reply.Done.Then(reply => [|o.Grow()|]); }")]
    [InlineData("[Command] public Reply A() => After(() => [|count++|]); private static Reply After(Action action) => Reply.Done.Then(reply => action());")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0050", members);

    [SampledTheory]
    [InlineData("[Command] public Reply A() { List<int> copy = [.. numbers]; return Reply.Done.Then(reply => copy.Sort()); }")]
    [InlineData("[Command] public Reply A() => Reply.Done.Then(reply => { var mine = new Order { Amount = 1 }; mine.Grow(); });")]
    [InlineData("[Command] public Reply A() { Order gone = waiting.Dequeue(); return Reply.Done.Then(reply => gone.Grow()); }")]
    [InlineData("[Command] public Reply A(string id) { Order gone = orders[id]; orders.Remove(id); return Reply.Done.Then(reply => gone.Grow()); }")]
    [InlineData("[Command] public Reply A() { Point copy = corner; return Reply.Done.Then(reply => copy.Move()); }")]
    [InlineData("[Command] public Reply A() => After(() => Console.WriteLine(DateTime.UtcNow)); private static Reply After(Action action) => Reply.Done.Then(reply => action());")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
