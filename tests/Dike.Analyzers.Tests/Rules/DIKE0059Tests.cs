using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0059Tests
{
    [SampledTheory]
    [InlineData("""[Command] public Reply A(int n) { count -= n; if (count < 0) return [|Reply.Reject("no")|]; return Reply.Done; }""")]
    [InlineData("""[Command] public Reply A(int[] all) { foreach (int n in all) { if (n < 0) return [|Reply.Reject("no")|]; Keep(n); } return Reply.Done; } """
        + "private void Keep(int n) => numbers.Add(n);")]
    [InlineData("""[Command] public Reply A(int n) { try { name = ""; count = checked(count + n); } catch (OverflowException) { return [|Reply.Reject("x")|]; } return Reply.Done; }""")]
    [InlineData("""[Command] public Reply A(int n) { try { count = Step(n); } catch (OverflowException) { return [|Reply.Reject("x")|]; } return Reply.Done; } int Step(int n) => checked(++count + n);""")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0059", members);

    [SampledTheory]
    [InlineData("""[Command] public Reply A(int n) { if (count < n) return Reply.Reject("no"); count -= n; return Reply.Done; }""")]
    [InlineData("""[Command] public Reply A(int n) { if (count >= n) { count -= n; return Reply.Done; } return Reply.Reject("no"); }""")]
    [InlineData("""[Command] public Reply A(string id) => orders.Remove(id) ? Reply.Done : Reply.Reject("no");""")]
    [InlineData("""[Command] public Reply A(int n) { switch (n) { case 1: count++; break; default: return Reply.Reject("no"); } return Reply.Done; }""")]
    [InlineData("""[StateMachine] public partial class Small { private int left; [Command] public Reply A() { left--; return left < 0 ? Reply.Reject("no") : Reply.Done; } }""")]
    [InlineData("""[Command] public Reply A() { bool found = false; foreach (Order o in open) if (o.Amount == 0) { o.Grow(); found = true; } return found ? Reply.Done : Reply.Reject("none"); }""")]
    [InlineData("""[Command] public Reply A(string id) { if (!orders.TryGetValue(id, out Order? o)) orders[id] = o = new(); return o.Amount > 9 ? Reply.Reject("full") : Reply.Done; }""")]
    [InlineData("""[Command] public Reply A(int n) { try { count = checked(count + n); } catch (OverflowException) { return Reply.Reject("x"); } return Reply.Done; }""")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
