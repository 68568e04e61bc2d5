using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0062Tests
{
    private const string Restored = "partial void OnRestored(); ";
    private const string Own = "} [StateMachine] public partial class Own : ISnapshotState<int[]> { private readonly List<int> all = []; public void Import(int[] given) => all.AddRange(given); ";

    [SampledTheory]
    [InlineData(Restored + "partial void OnRestored() => [|count++|];")]
    [InlineData(Restored + "partial void OnRestored() => [|Tidy()|]; void Tidy() => open.RemoveAll(order => order.Amount == 0);")]
    [InlineData(Restored + "[Transient] List<Order> index = []; partial void OnRestored() { index = [.. open]; [|index[0].Grow()|]; }")]
    [InlineData(Own + "public int[] Export() { [|all.Sort()|]; return [.. all]; }")]
    [InlineData(Own + "int[] ISnapshotState<int[]>.Export() { int[] copy = [.. all]; [|all.Clear()|]; return copy; }")]
    [InlineData(Restored + "partial void OnRestored() => open.ForEach(order => [|order.Grow()|]);")]
    [InlineData("} public abstract class Base : ISnapshotState<int> { public abstract int Export(); public void Import(int given) { } } "
        + "[StateMachine] public partial class Heir : Base { int exports; public override int Export() => [|exports++|];")]
    [InlineData("} public abstract class Base { public int N; protected void OnRestored() => [|N++|]; } [StateMachine] public partial class Heir : Base {")]
    [InlineData("public class Door { public int N; [field: Transient] public event Action? Opens; } readonly Door door = new(); void Note() { } void OnRestored() => [|door.Opens -= Note|];")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0062", members);

    [SampledTheory]
    [InlineData(Restored + "[Transient] int sum; partial void OnRestored() => sum = numbers.Sum();")]
    [InlineData(Restored + "[Transient] readonly Dictionary<string, Order> byId = []; partial void OnRestored() { byId.Clear(); foreach (Order order in open) byId[order.Id] = order; }")]
    [InlineData(Own + Restored + "int sum; partial void OnRestored() => sum = all.Sum(); public int[] Export() => [.. all];")]
    [InlineData(Own + "public int[] Export() { List<int> copy = [.. all]; copy.Sort(); return [.. copy]; }")]
    [InlineData(Restored + "[field: Transient] int Sum { get; set; } partial void OnRestored() => Sum = numbers.Sum();")]
    [InlineData(Restored + "[Transient] Action? changed; void Count() => count++; partial void OnRestored() { changed += Count; changed += () => numbers.Clear(); }")]
    [InlineData("} public abstract class Base { public int N; protected void OnRestored() => N = 1; } "
        + "[StateMachine] public partial class Heir : Base, ISnapshotState<int> { public int Export() => 0; public void Import(int given) { }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
