using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;

namespace Dike.Generators.Tests;

/// <summary>The base class of a machine may stand in another project, whose private fields and code a build is not shown.</summary>
public sealed class ForeignBaseTests
{
    private const string Own = "[StateMachine] public partial class M : B { private int own = 3; [Query] public int Own() => own; }";

    [SampledTheory(IsSlow = true)]
    [InlineData("private int n; private string? Name { get; set; }", "n += by; Name += by;", "n + Name")]
    [InlineData("private readonly Dictionary<string, (int A, string? B)[]> all = new(StringComparer.OrdinalIgnoreCase);", "all[by > 1 ? \"a\" : \"A\"] = [(by, null)];", "all.Count + \"\" + all[\"a\"][0].A")]
    [InlineData("private readonly List<int> a = []; private readonly List<int> b = []; internal long? N;", "a.Add(by); b.AddRange(a); N = by;", "b.Sum() + \"\" + N")]
    [InlineData("private readonly List<int> all = []; [field: Transient] int Sum { get; set; } protected void OnRestored() => Sum = all.Sum();", "all.Add(by); Sum += by;", "Sum + \"\"")]
    [InlineData("private int N { get; set => field = value + 1; }", "N += by;", "N + \"\"")]
    [InlineData("private readonly SortedSet<int> best; private readonly Dictionary<int, int> scores = []; protected B() => best = new(Comparer<int>.Create((a, b) => scores[a] - scores[b]));",
        "scores[by] = -by; best.Add(by);", "best.Min + \"\"")]
    public void Apply_BaseClassInAnotherProject_IsAsInTheMachinesOwn(string members, string change, string shown)
    {
        string level = $"public abstract class B {{ {members} [Command] public string Change(int by = 1) {{ {change} return by < 0 ? throw new FormatException() : {shown}; }} }}";
        MachineProbe here = MachineProbe.Of(Consumer.Of(level, Own).Load(), "M"), there = MachineProbe.Of(Consumer.LoadWithProjectAsEdited(Own, level), "M");
        there.Register();
        LoneReplica one = new(here), other = new(there);

        foreach (byte[] arguments in (byte[][])[[], BitConverter.GetBytes(-4), BitConverter.GetBytes(7), BitConverter.GetBytes(2)])
        {
            StoredResult expected = one.Apply("Change", arguments), result = other.Apply("Change", arguments);
            Assert.Equal((arguments.Length == 0 || arguments[0] < 9, Convert.ToHexString(expected.Value.Span), one.State()), (result.KeepsChanges, Convert.ToHexString(result.Value.Span), other.State()));
            other.Restore();
        }

        Assert.Equal(here.Contract.Text, there.Contract.Text);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("public class Outer<K> { public abstract class B<T> where T : class, new() { private readonly List<(K, T?)> all = []; T Last { get; } = new(); protected int Put(K key) { all.Add((key, new())); return all.Count; } } }",
        "Outer<long>.B<S>", "Put(5)", UndoKind.Export)]
    [InlineData("public abstract class A(int n) { protected int Next() => ++n; } public abstract class B() : A(0);", "B", "Next()", UndoKind.Fields)]
    [InlineData("public abstract class B { private readonly List<int> all = []; protected int Put() { all.Add(1); return all.Count; } }", "B", "Put()", UndoKind.Replay)]
    public void Restore_BaseClassInAnotherProject_GoesOnCounting(string library, string level, string count, UndoKind undo)
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.LoadWithProjectAsEdited($"public sealed class S {{ public int N; }} [StateMachine] public partial class M : {level} {{ [Command] public int Count() => {count}; }}", library), "M");
        var replica = new LoneReplica(probe);
        probe.Register();

        replica.Apply("Count", []);
        replica.Restore();

        Assert.Equal((2, undo), (BitConverter.ToInt32(replica.Apply("Count", []).Value.Span), probe.Contract.Undo));
    }

    [Fact]
    public void Apply_ConstructorOfTheBaseClassPutsOneListIntoTwoFields_Fails() => Assert.False(new LoneReplica(MachineProbe.Of(
        Consumer.LoadWithProjectAsEdited(Own, "public abstract class B { readonly List<int> a = [], b; protected B() => b = a; [Command] public void Put() => b.Add(1); }"), "M")).Apply("Put", []).KeepsChanges);

    [SlowTheory]
    [InlineData("")]
    [InlineData("[DikeUnique(\"Email\", \"_email\", IgnoreCase = true)]")]
    public void UniqueRule_OfTheBaseClass_IsTheMachines(string repeated)
    {
        const string Level = """
            [DikeUnique("Email", nameof(_email), IgnoreCase = true)]
            public abstract class B { private string _email = "ann@example.org"; [Command] public void Set(string email) => _email = email; }
            """;

        MachineProbe probe = MachineProbe.Of(Consumer.LoadWithProjectAsEdited(repeated + Own, Level), "M");

        Assert.Equal("Email", Assert.Single(probe.Contract.UniqueRules).Name);
        Assert.Equal(["ann@example.org"], probe.Type.ReadUniqueMembers(probe.Create())!);
    }

    [SlowFact]
    public void Import_FieldWasAppendedToTheBaseClass_HasItsInitialValue()
    {
        MachineProbe old = MachineProbe.Of(Consumer.LoadWithProject(Own, "public abstract class B;"), "M");

        object restored = MachineProbe.Of(Consumer.LoadWithProject(Own, "public abstract class B { public int Limit { get; } = 7; }", old.Contract.Text, hasFacts: true), "M").Import(old.Export(old.Create()));

        Assert.Equal(7, restored.GetType().GetProperty("Limit")!.GetValue(restored));
    }

    [Fact]
    public void Register_LaterVersionOfTheBaseClassHasMoreFields_IsRefused() => Assert.Contains(
        "would lose 'More' of B",
        Assert.Throws<DikeConfigurationException>(MachineProbe.Of(Consumer.LoadWithProject(Own, "public abstract class B;", later: "public abstract class B { public int More; }"), "M").Register).Message,
        StringComparison.Ordinal);
}
