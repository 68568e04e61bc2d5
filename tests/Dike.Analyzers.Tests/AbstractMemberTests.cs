using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests;

/// <summary>A base class gets the state from its heir, by a member that is abstract.</summary>
public sealed class AbstractMemberTests
{
    [SampledTheory]
    [InlineData("DIKE0005", "abstract IEnumerable<int> All { get; } [Command] public int A() => [|All|].First();", "override IEnumerable<int> All => set;")]
    [InlineData("DIKE0005", "abstract IEnumerable<int> All(int least); [Command] public int A() => [|All(1)|].First();", "override IEnumerable<int> All(int least) => set.Where(n => n >= least);")]
    [InlineData("DIKE0052", "abstract List<int> All(); [Query] public int A() { [|All().Sort()|]; return 0; }", "override List<int> All() => list;")]
    [InlineData("DIKE0052", "abstract List<int> All { get; } [Query] public int A() { [|All.Sort()|]; return 0; }", "override List<int> All { get; } = [];")]
    [InlineData("DIKE0052", "abstract List<int> Same(List<int> one); public List<int> Own = []; [Query] public int A() { [|Same(Own).Sort()|]; return 0; }", "override List<int> Same(List<int> one) => one;")]
    [InlineData("DIKE0062", "abstract List<int> All(); protected void OnRestored() => [|All().Sort()|];", "override List<int> All() => list;")]
    public Task Result_IsTheState_IsFollowed(string id, string above, string below) => Shop.FlagsAsync(id, Classes(above, below));

    [SampledTheory]
    [InlineData("abstract IEnumerable<int> All { get; } [Command] public int A() => All.First();", "override IEnumerable<int> All => set.Order();")]
    [InlineData("abstract List<int> All(); [Query] public int A() { All().Sort(); return 0; }", "override List<int> All() => [.. list];")]
    [InlineData("abstract List<int> All { get; } [Query] public int A() { All.Sort(); return 0; }", "override List<int> All => [.. list];")]
    [InlineData("abstract int N { get; set; } protected void OnRestored() => N = 3; [Command] public int A() => ++N;", "override int N { get; set; } = 3;", "[Transient] ")]
    [InlineData(
        "abstract IEnumerable<int> All(); protected int Head() => All().First();",
        "override IEnumerable<int> All() => set; } [StateMachine] public partial class Other : Base { protected override IEnumerable<int> All() => [1]; [Command] public int A() => Head();")]
    public Task Result_IsACopyOrTransientOrOfAnotherHeir_IsQuiet(string above, string below, string mark = "") => Shop.IsQuietAsync(Classes(above, below, mark));

    private static string Classes(string above, string below, string mark = "") =>
        $"}} public abstract class Base {{ protected {above} }} [StateMachine] public partial class Heir : Base {{ readonly HashSet<int> set = []; readonly List<int> list = []; {mark}protected {below}";
}
