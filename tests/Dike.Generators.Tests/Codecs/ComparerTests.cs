using Dike.Generators.Shapes;
using Dike.Generators.Tests.Consumers;
using MemoryPack;

namespace Dike.Generators.Tests.Codecs;

/// <summary>A restored machine has the comparers that its constructor chose. One that commands have put in their place would be lost, so it is refused unless it is equal.</summary>
public sealed class ComparerTests
{
    private const string Comparers = """
        public sealed class By(int sign) : IComparer<int> { public int Compare(int x, int y) => sign * x.CompareTo(y); }
        public sealed record Equal(int Sign) : IComparer<int> { public int Compare(int x, int y) => Sign * x.CompareTo(y); }
        """;

    [SampledTheory]
    [InlineData("HashSet<string> value = new(StringComparer.OrdinalIgnoreCase);", "value = new(StringComparer.Ordinal);")]
    [InlineData("HashSet<string> value = new(StringComparer.OrdinalIgnoreCase);", "value = [];")]
    [InlineData("Dictionary<string, int> value = [];", "value = new(StringComparer.OrdinalIgnoreCase);")]
    [InlineData("OrderedDictionary<string, int> value = [];", "value = new(StringComparer.OrdinalIgnoreCase);")]
    [InlineData("SortedList<int, int> value = new(new By(1));", "value = new(new By(-1));")]
    [InlineData("SortedSet<int> value = new(new By(1));", "value = new(new By(-1));")]
    [InlineData("SortedSet<int> value = new(new Equal(1));", "value = new(new Equal(-1));")]
    [InlineData("ImmutableSortedSet<int> value = ImmutableSortedSet.Create<int>(new Equal(1));", "value = value.WithComparer(new Equal(-1));")]
    [InlineData("ImmutableHashSet<string> value = [];", "value = value.WithComparer(StringComparer.OrdinalIgnoreCase);")]
    [InlineData("System.Collections.Frozen.FrozenSet<string>? value;", "value = System.Collections.Frozen.FrozenSet.ToFrozenSet([\"a\"], StringComparer.OrdinalIgnoreCase);")]
    public void Export_OtherComparerThanTheConstructors_Refused(string field, string statement)
    {
        MemoryPackSerializationException refused = Assert.Throws<MemoryPackSerializationException>(() => Export(field, statement));
        Assert.Contains("but a restored one would have", refused.Message, StringComparison.Ordinal);
    }

    [SampledTheory]
    [InlineData("HashSet<string> value = new(StringComparer.OrdinalIgnoreCase);", "value = new(StringComparer.OrdinalIgnoreCase);")]
    [InlineData("HashSet<string> value = new(StringComparer.Ordinal);", "value = [];")]
    [InlineData("Dictionary<string, int> value = [];", "value = new(StringComparer.Ordinal);")]
    [InlineData("SortedSet<int> value = new(new Equal(1));", "value = new(new Equal(1));")]
    [InlineData("readonly SortedSet<int> value = new(new By(-1));", "value.Add(1);")]
    [InlineData("readonly SortedDictionary<int, int> value = new(Comparer<int>.Create((x, y) => y - x));", "value.Add(1, 2);")]
    [InlineData("OrderedDictionary<string, int> value = [];", "value = new(StringComparer.Ordinal) { [\"b\"] = 1, [\"a\"] = 2 };")]
    [InlineData("SortedList<int, int> value = new(new Equal(-1));", "value.Add(1, 2); value.Add(256, 3);")]
    [InlineData("SortedSet<int>? value;", "value = [];")]
    [InlineData("System.Collections.Frozen.FrozenSet<string>? value;", "value = System.Collections.Frozen.FrozenSet.ToFrozenSet([\"a\"]);")]
    public void Export_ComparerThatARestoreGives_Written(string field, string statement) => Assert.NotEmpty(Export(field, statement));

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Dictionary<string, int>", "new(StringComparer.OrdinalIgnoreCase) { [\"a\"] = 1 }", "new() { [\"a\"] = 1 }")]
    [InlineData("HashSet<string>", "new(StringComparer.OrdinalIgnoreCase) { \"b\", \"A\" }", "[\"A\", \"b\"]")]
    public void Invoke_ResultIsAHashCollectionWithAComparer_IsAnsweredAsOneWithout(string type, string held, string plain)
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of($"[StateMachine] public partial class M {{ readonly {type} all = {held}; [Query] public {type} Held() => all; [Query] public {type} Plain() => {plain}; }}").Load(), "M");

        Assert.Equal(probe.Invoke(probe.Create(), WireNames.TagOf("Plain"), []).Value, probe.Invoke(probe.Create(), WireNames.TagOf("Held"), []).Value);
    }

    [SlowTheory]
    [InlineData("SortedSet<string> Held() => new(StringComparer.OrdinalIgnoreCase);")]
    [InlineData("HashSet<Equal> Held() => new(ReferenceEqualityComparer.Instance) { new(1), new(1) };")]
    public void Invoke_ResultWouldBeAnotherWithoutItsComparer_IsRefused(string query)
    {
        MachineProbe probe = MachineProbe.Of(Consumer.Of($"{Comparers} [StateMachine] public partial class M {{ [Query] public {query} }}").Load(), "M");

        Assert.Throws<MemoryPackSerializationException>(() => probe.Invoke(probe.Create(), WireNames.TagOf("Held"), []));
    }

    [SlowFact]
    public void Import_FrozenCollections_KeepTheComparersOfTheConstructor()
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of("""
                using System.Collections.Frozen;

                [StateMachine]
                public sealed partial class Keeper
                {
                    private FrozenSet<string> set = FrozenSet.ToFrozenSet(["a"], StringComparer.OrdinalIgnoreCase);
                    private FrozenDictionary<string, int> map = new Dictionary<string, int> { ["a"] = 1 }.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

                    [Query] public bool Has(string key) => set.Contains(key) && map.ContainsKey(key);
                }
                """).Load(),
            "Keeper");

        object restored = probe.Import(probe.Export(probe.Create()));

        Assert.Equal(true, restored.GetType().GetMethod("Has")!.Invoke(restored, ["A"]));
    }

    private static byte[] Export(string field, string statement)
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of($"{Comparers} [StateMachine] public sealed partial class Keeper {{ private {field} [Command] public void Change() {{ {statement} }} }}").Load(), "Keeper");
        object machine = probe.Create();
        Assert.NotEmpty(probe.Export(machine));
        machine.GetType().GetMethod("Change")!.Invoke(machine, null);
        byte[] bytes = probe.Export(machine);
        Assert.Equal(bytes, probe.Export(probe.Import(bytes)));
        return bytes;
    }
}
