using System.Reflection;
using Dike.Generators.Tests.Consumers;
using Dike.Migration;
using Dike.Node;
using Dike.Node.Replicated;
using static Dike.Generators.Tests.Migration.Builds;
using static Dike.Generators.Tests.Migration.MigrationCases;

namespace Dike.Generators.Tests.Migration;

public sealed class StateMigrationTests
{
    private static readonly Lazy<Assembly> Old = new(() => Compile(one => Source(one.Old)));
    private static readonly Lazy<Assembly> New = new(() => Compile(one => Source(one.New, one.Removed)));

    public static TheoryData<string> Names => [.. All.Keys];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Names))]
    public void UpgradeAndRollback(string name)
    {
        (MachineProbe old, MachineProbe next) = BuildsOf(name);
        AssertOutcome(All[name].Forward, old, next);
        if (All[name].Back.Length > 0)
        {
            AssertOutcome(All[name].Back, next, old);
        }

        Assert.Equal(StateMigration.SchemaOf(next.Type), StateMigration.SchemaOf(next.Type));
        Assert.Null(StateMigration.From(StateMigration.SchemaOf(next.Type), next.Type));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Names))]
    public void DataOfAnEarlierRelease_OpensAsItDid_WithAWarningForAGuess(string name)
    {
        (MachineProbe old, MachineProbe next) = BuildsOf(name);
        AssertOutcome(All[name].Released ?? All[name].Forward, old, next, old.Released());

        // A converted value may have needed a guess only where the strict rules refuse it.
        bool warns = new BuildComparison(MachineSchema.Parse(old.Released(), "M"), next.Type.Schema).Guesses.Any();
        Assert.True(All[name].Released is null ? !warns || All[name].Forward is not (Converts or AsIs) : warns != All[name].IsGuessUnseen);
    }

    [Theory]
    [InlineData("Added")]
    [InlineData("Renamed")]
    [InlineData("RenamedSilently")]
    [InlineData("ZeroIsData")]
    [InlineData("NestedInitialValues")]
    [InlineData("EnumReplaced")]
    [InlineData("Method")]
    public void ContractWithoutNotes_HasTheSameOutcome(string name)
    {
        (MachineProbe old, MachineProbe next) = BuildsOf(name);
        AssertOutcome(All[name].Forward, old, next, old.Contract.Text);
        Assert.Null(StateMigration.From(old.Contract.Text, old.Type));
    }

    [Fact]
    public void Settings_ArePartOfTheSchema()
    {
        (MachineProbe old, MachineProbe next) = BuildsOf("AddedAndUsed");
        MachineType dropping = With(new() { DropMembers = "z, a" });
        Assert.Equal(next.Filled(), StateMigration.From(StateMigration.SchemaOf(old.Type), dropping)!.Convert("key", old.Filled()));
        Assert.NotEqual(StateMigration.SchemaOf(next.Type), StateMigration.SchemaOf(dropping));
        Assert.Equal(StateMigration.SchemaOf(With(new() { DropMembers = "a,z" })), StateMigration.SchemaOf(dropping));

        MachineType With(StateMachineOptions options)
        {
            MachineType type = next.Type;
            typeof(MachineType).GetProperty(nameof(MachineType.FindDropMembers))!.SetValue(type, () => options.DropMembers);
            return type;
        }
    }

    [Fact]
    public void LeftoverDropMembers_RefusesTheBuildThatAddsTheMemberAgain()
    {
        (MachineProbe with, MachineProbe without) = BuildsOf("AddedAndUsed");
        MachineType type = with.Type;
        typeof(MachineType).GetProperty(nameof(MachineType.FindDropMembers))!.SetValue(type, () => "a");

        StateMigration again = StateMigration.From(StateMigration.SchemaOf(without.Type), type)!;

        string refusal = Assert.Throws<MigrationException>(() => again.Convert("key", without.Filled())).Message;
        Assert.Contains("Remove that setting", refusal, StringComparison.Ordinal);
        Assert.Null(StateMigration.From(StateMigration.SchemaOf(with.Type), type));
    }

    [SlowFact]
    public void DamagedBytesOrSchemas_AreConvertedOrRefused()
    {
        var random = new Random(1);
        foreach ((MachineProbe old, MachineProbe next) in All.Keys.Select(BuildsOf))
        {
            (string schema, MachineType target) = (StateMigration.SchemaOf(old.Type), next.Type);
            for (int round = 0; round < 60; round++)
            {
                byte[] state = old.Filled();
                state[random.Next(state.Length)] = (byte)random.Next(-8, 8);
                var migration =
                    StateMigration.From(round % 2 == 0 ? schema : schema.Remove(random.Next(schema.Length - 4), random.Next(1, 5)), target);
                Exception? error = Record.Exception(() => migration?.Convert("key", state.AsSpan(..^random.Next(2))));
                Assert.True(error is null or MigrationException, error?.ToString());
            }
        }
    }

    [Fact]
    public void Surrogate_ConvertsByItsMembers()
    {
        AssertOutcome(Converts, With("int"), With("long"));

        static MachineProbe With(string type) => Build("Day? d; void Fill() => d = new(3);", beside: $$"""
            [assembly: SurrogateConverter(typeof(C))]
            public record Day(int N);
            class C : ISurrogateConverter<Day, {{type}}>
            {
                public static {{type}} ToSurrogate(Day day) => day.N;
                public static Day FromSurrogate({{type}} n) => new((int)n);
            }
            """);
    }

    [Fact]
    public void Packable_IsCopiedBetweenConvertedMembers()
    {
        AssertOutcome(Converts, With("int a, z;"), With("long a, z; int y = 4;"));

        static MachineProbe With(string fields) => Build(fields + "P? p; void Fill() => (a, p, z) = (1, new() { N = 2 }, 3);", beside: """
            using MemoryPack;
            [MemoryPackable]
            public sealed partial class P : IMemoryPackable<P>
            {
                public short N;
                public static void RegisterFormatter() { }
                static void IMemoryPackable<P>.Serialize<T>(ref MemoryPackWriter<T> writer, scoped ref P? value) =>
                    writer.WriteUnmanaged(value?.N ?? 0);
                static void IMemoryPackable<P>.Deserialize(ref MemoryPackReader reader, scoped ref P? value) =>
                    value = new() { N = reader.ReadUnmanaged<short>() };
            }
            """);
    }

    [Fact]
    public void TypeOfAnotherProject_GetsOnlyInitialValuesThatCannotDiffer()
    {
        MachineProbe old = With("(int A);");
        AssertOutcome(Converts, old, With("""([RenamedFrom("A")] int Z, int B = 5) { public List<int> C { get; init; } = []; }"""));
        AssertOutcome("no known initial value", old, With("(int A) { public long At { get; init; } = DateTime.Today.Ticks; }"));

        static MachineProbe With(string type) =>
            MachineProbe.Of(Consumer.LoadWithProject(Source("I? i; void Fill() => i = new(1);"), "public record I" + type), "M");
    }

    [SlowFact]
    public void SixMegabytes_AllocateNothingPerValue()
    {
        const string Rest = """Dictionary<int, I> d = []; void Fill() { for (int i = 0; i < 200_000; i++) d[i] = new(i, "seventeen letters"); }""";
        (MachineProbe old, MachineProbe next) = (Build("record I(int A, string B);" + Rest), Build("record I(long A, string B, int C = 5);" + Rest));
        (ValueConverter converter, byte[] state) = (ValueConverter.ForState(old.Type.Schema, next.Type.Schema)!, old.Filled());
        long before = GC.GetAllocatedBytesForCurrentThread();
        byte[] converted = converter.Convert(state);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4 * converted.Length);
        Assert.True(next.Filled().AsSpan().SequenceEqual(converted));
    }

    private static (MachineProbe Old, MachineProbe New) BuildsOf(string name) =>
        (MachineProbe.Of(Old.Value, $"Case{name}.M"), MachineProbe.Of(New.Value, $"Case{name}.M"));

    private static Assembly Compile(Func<MigrationCase, string> source) =>
        Consumer.Of([.. All.Select(one => $"namespace Case{one.Key};{source(one.Value)}")]).Load();
}
