using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0065Tests
{
    private const string Members = "List<int> all = []; public IReadOnlyList<int> View { get; private set; } = []; public void Add(int n) => all.Add(n); ";

    [SampledTheory]
    [InlineData("class T { " + Members + "public T() => View = [|all.AsReadOnly()|]; }")]
    [InlineData("class T { " + Members + "public void Open() => this.View = [|new System.Collections.ObjectModel.ReadOnlyCollection<int>(this.all)|]; }")]
    [InlineData("class T { " + Members + "public T(List<int> all) { View = [|all.AsReadOnly()|]; this.all = all; } }")]
    [InlineData("class T { " + Members + "public T() { List<int> made = []; var view = [|made.AsReadOnly()|]; (all, View) = (made, view); } }")]
    [InlineData("class T { " + Members + "public T() => View = [|(all = [1]).AsReadOnly()|]; }")]
    [InlineData("class T(List<int> given) { public List<int> All { get; } = given; public IReadOnlyList<int> View { get; } = [|given.AsReadOnly()|]; }")]
    [InlineData("class T { readonly List<int> all = [0]; public Part Part; public T() => Part = new([|all.AsReadOnly()|]); public void Up() => all[0]++; } public record Part(IReadOnlyList<int> Of);")]
    [InlineData("class T { readonly byte[] all = [0]; Memory<byte> free; public T() => free = [|all|]; }")]
    [InlineData("class T { readonly byte[] all = [0]; ReadOnlyMemory<byte> rest; public T() => rest = [|all.AsMemory(1)|]; public void Up() => all[0] = 1; }")]
    [InlineData("class T<TItem> { public List<TItem> All = []; public IReadOnlyList<TItem> View; public T() => View = [|All.AsReadOnly()|]; } public class T : T<int>;")]
    [InlineData("class T { " + Members + "public T() => View = [|all|]; }")]
    [InlineData("class T { readonly List<int> all = []; public IReadOnlyList<int> View; public T() => View = [|all|]; }")]
    [InlineData("class T { readonly int[] all = [0]; public IReadOnlyList<int> View; public T() => View = [|all|]; public void Up() => all[0]++; }")]
    [InlineData("class T { public List<int> All = []; public IReadOnlyList<int> View = []; public static T Open() { T made = new(); made.View = [|made.All.AsReadOnly()|]; return made; } }")]
    [InlineData("class T { public List<int> All = []; public IReadOnlyList<int> View = []; public static T Open() { List<int> all = []; return new T { All = all, View = [|all.AsReadOnly()|] }; } }")]
    public Task InATypeOfTheState_IsFlagged(string types) => Verify.SourceAsync(InState(types.Replace("[|", "{|DIKE0065:", StringComparison.Ordinal).Replace("|]", "|}", StringComparison.Ordinal)));

    [Fact]
    public Task InTheMachine_IsFlagged() =>
        Shop.FlagsAsync("DIKE0065", "readonly List<int> all = []; IReadOnlyList<int> view = []; [Command] public void A() { all.Add(1); view = [|all.AsReadOnly()|]; }");

    [Fact]
    public Task InAMachineThatExportsItself_IsQuiet() => Verify.SourceAsync(
        "public class T { " + Members + "public T() => View = all.AsReadOnly(); } "
        + "[StateMachine] public partial class M : ISnapshotState<int[]> { readonly T held = new(); public int[] Export() => [.. held.View]; public void Import(int[] all) => Array.ForEach(all, held.Add); }");

    [SampledTheory]
    [InlineData("class T { " + Members + "public void Keep() => View = all.Select(n => n + 1).ToArray(); }")]
    [InlineData("class T { " + Members + "public void Keep() => View = all.ToList().AsReadOnly(); }")]
    [InlineData("class T { " + Members + "public void Keep() => View = [.. all.AsReadOnly()]; }")]
    [InlineData("class T { " + Members + "public void Close() { View = all.AsReadOnly(); all = []; } }")]
    [InlineData("class T { " + Members + "public void Take(List<int> given) => View = given.AsReadOnly(); }")]
    [InlineData("class T { " + Members + "public IReadOnlyList<int> Now => all.AsReadOnly(); public T Shown() => new() { View = [] }; }")]
    [InlineData("class T { " + Members + "public Part Show() => new(all.AsReadOnly()); } public record Part(IReadOnlyList<int> Of);")]
    [InlineData("class T { readonly List<int> all; public IReadOnlyList<int> View { get; } public T(int[] given) { all = [.. given]; View = all.AsReadOnly(); } public bool Has(int n) => all.Contains(n) && all[0] > 0; }")]
    [InlineData("class T { public List<int> All = []; public IReadOnlyList<int> Old = []; [Transient] public IReadOnlyList<int> View; public T() => View = All.AsReadOnly(); }")]
    [InlineData("class T { public int N; } public class NoState { " + Members + "public NoState() => View = all.AsReadOnly(); }")]
    [InlineData("class T { public ImmutableArray<byte> All { get; } = []; public ReadOnlyMemory<byte> Rest; public void Cut() => Rest = All.AsMemory(); }")]
    [InlineData("class T { public byte[] Data = []; public ReadOnlyMemory<byte> Last; public void Take(T given) => Last = given.Data; }")]
    [InlineData("class T { " + Members + "public Part? Kept; public void Keep() => Kept = new(all); } public class Part(IReadOnlyList<int> of) { public IReadOnlyList<int> Of { get; } = [.. of]; }")]
    [InlineData("class T { " + Members + "public void Hand() { View = all; Reset(); } void Reset() => all = []; }")]
    [InlineData("class T { " + Members + "public T Preview() => new() { View = all.AsReadOnly() }; }")]
    public Task NearMiss_IsQuiet(string types) => Verify.SourceAsync(InState(types));

    private static string InState(string types) => $"public {types} [StateMachine] public partial class M {{ public T? Held; }}";
}
