using System.Runtime.CompilerServices;
using Dike.Generators.Models;
using Dike.Generators.Tests.Consumers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Tests;

/// <summary>The machine's own file stays as it is in all of these: what changes is around it.</summary>
public sealed class ParsedMachinesTests
{
    private const string Machine = "[StateMachine] public partial class M { [Command] public void Put(Item item, int n = Item.Usual) { } }";

    private const string Other = """
        public sealed class Item { public const int Usual = 1; public short Size => 2; public int F() => 3; public int G() { return 4; } public byte B; }
        public partial class M
        {
            private void H() { _ = 5; }

            /// <summary>Old words.</summary>
            [Command] public void Name(string name) { _ = 6; }
        }
        """;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("3", "33", true)]
    [InlineData("return 4;", "throw new Exception();", true)]
    [InlineData("6", "name", true)]
    [InlineData("1", "11", false)]
    [InlineData("2", "field", false)]
    [InlineData("byte", "long", false)]
    [InlineData("Old", "New", false)]
    [InlineData("5;", "5;\n#nullable disable\n", false)]
    public void Get_AnotherFileEdited_ModelIsKeptOnlyIfItWasABody(string before, string after, bool isKept)
    {
        CSharpCompilation compilation = Consumer.Compile(Machine, Other);
        CSharpCompilation fresh = Consumer.Compile(Machine, Other.Replace(before, after, StringComparison.Ordinal));
        MachineModel first = ModelOf(compilation);

        MachineModel second = ModelOf(compilation.ReplaceSyntaxTree(compilation.SyntaxTrees[^1], fresh.SyntaxTrees[^1]));

        Assert.Equal(isKept, ReferenceEquals(first, second));
        Assert.Equal(ModelOf(fresh), second);
    }

    [Fact]
    public void Get_BodyOfAHelperOfTheConstructorEdited_KeptModelIsThatOfAFreshBuild()
    {
        const string Ranked = "[StateMachine] public partial class M { SortedSet<int> all = []; public M() => Make(); }";
        CSharpCompilation compilation = Consumer.Compile(Ranked, "public partial class M { void Make() { } }");
        CSharpCompilation fresh = Consumer.Compile(Ranked, "public partial class M { void Make() { all = new(Comparer<int>.Create((a, b) => b - a)); } }");
        ModelOf(compilation);

        Assert.Equal(ModelOf(fresh), ModelOf(compilation.ReplaceSyntaxTree(compilation.SyntaxTrees[^1], fresh.SyntaxTrees[^1])));
    }

    [SampledTheory]
    [InlineData("class Far { int a; }", "class Far { long b; }", true)]
    [InlineData("class Far;", "class Farther { M m; }", true)]
    [InlineData("class InBody;", "struct InBody;", true)]
    [InlineData("public partial class Deep { public int A; }", "public partial class Deep { public long A; }", false)]
    [InlineData("partial class Limits { const int Base = 1; }", "partial class Limits { const int Base = 2; }", false)]
    [InlineData("public partial class Named { public int A; }", "", false)]
    [InlineData("class Documented;", "", false)]
    [InlineData("", "class CommandAttribute : Attribute;", false)]
    [InlineData("", "public record Guid(int A);", false)]
    [InlineData("", "namespace Guid;", false)]
    [InlineData("", "global using Guid = string;", false)]
    [InlineData("", "class IMOneWay;", false)]
    [InlineData("class IM;", "", false)]
    [InlineData("", "class MClientExtensions;", false)]
    [InlineData("", "class MCodec;", false)]
    [InlineData("", "class IMore;", true)]
    [InlineData("public partial class Escaped { public int A; }", "public partial class Escaped { public long A; }", false)]
    public void Get_DeclarationElsewhereEdited_ModelIsKeptUnlessANameLeadsThere(string before, string after, bool isKept)
    {
        string[] files =
        [
            "[StateMachine] public partial class M {\n/// <summary><see cref=\"Documented\"/></summary>\n[Command] public void Put(Item item, Alias alias, Guid id, int n = Usual) => new InBody(); }",
            "global using Alias = Named; global using static Limits;",
            "public sealed record Item(Deep Deep);",
            "public sealed partial class Deep { public byte B; public Esc\\u0061ped? E; }",
            "public sealed partial class Named { public byte B; }",
            "partial class Limits { public const int Usual = Base; }",
            "public partial class Escaped;",
        ];
        CSharpCompilation compilation = Consumer.Compile([.. files, before]);
        CSharpCompilation fresh = Consumer.Compile([.. files, after]);
        MachineModel first = ModelOf(compilation);

        MachineModel second = ModelOf(compilation.ReplaceSyntaxTree(compilation.SyntaxTrees[^1], fresh.SyntaxTrees[^1]));

        Assert.Equal((isKept, isKept), (ReferenceEquals(first, second), first == second));
        Assert.Equal(ModelOf(fresh), second);
    }

    [Theory]
    [InlineData("namespace Far; record Heir() : Shop.Item(1);")]
    [InlineData("using Base = Shop.Item; file record Heir() : Base(1);")]
    [InlineData("class Outer { struct Inner { record Heir() : global::Shop.Item(1), IDisposable { public void Dispose() { } } } }")]
    public void Get_AClassOfTheStateGetsAnHeirAndLosesIt_TheWayToUndoFollows(string heir)
    {
        CSharpCompilation without = Consumer.Compile("[StateMachine] public partial class M { Shop.Box? box; }", "namespace Shop; public record Box(Item Item); public record Item(int X);", "");
        CSharpCompilation with = without.ReplaceSyntaxTree(without.SyntaxTrees[^1], Consumer.Compile(heir).SyntaxTrees[^1]);

        Assert.Equal([Models.UndoKind.Fields, Models.UndoKind.Export, Models.UndoKind.Fields], new[] { without, with, without }.Select(compilation => ModelOf(compilation).Undo));
    }

    [SampledTheory]
    [InlineData("[Dike.StateMachine] partial class M;", "", 1)]
    [InlineData("[Serializable][type: Obsolete, global::Dike.StateMachineAttribute(\"N\")] partial record M;", "", 1)]
    [InlineData("[St\\u0061teMachine] partial class M;", "", 1)]
    [InlineData("using Marked = Dike.StateMachineAttribute; [Marked] partial class M;", "", 1)]
    [InlineData("namespace A { using MarkedAttribute = Dike.StateMachineAttribute; namespace B { partial interface O { [Marked] partial class M; } } }", "", 1)]
    [InlineData("[Marked] partial class M;", "global using Marked = Dike.StateMachineAttribute;", 1)]
    [InlineData("using Marked = System.SerializableAttribute; [Marked] partial class M;", "[StateMachine] partial class M;", 1)]
    [InlineData("[StateMachine] partial class M;", "[StateMachine] partial class M;", 1)]
    [InlineData("using Marked = System.SerializableAttribute; [Marked] partial class M;", "", 0)]
    [InlineData("namespace Own; class StateMachineAttribute : Attribute; [StateMachine] partial class M;", "", 0)]
    public void Of_AttributeHoweverItIsSpelled_FindsEachMachineOnce(string one, string other, int machines) =>
        Assert.Equal(machines, ParsedMachines.Of(Consumer.Compile(one, other), TestContext.Current.CancellationToken).Count);

    [SampledTheory]
    [InlineData("class Far;", "[StateMachine] partial class N;")]
    [InlineData("[StateMachine] partial class N;", "class Far;")]
    [InlineData("[StateMachine] partial class N { [Command] public int F() => 1; }", "[StateMachine] partial class N { [Command] public int F() => 2; }")]
    [InlineData("class Far;", "using Marked = Dike.StateMachineAttribute; [Marked] partial class N;")]
    [InlineData("class Far;", "global using Odd = Dike.StateMachineAttribute;")]
    [InlineData("class Far;", "class ILast;")]
    [InlineData("class ILast;", "class Far;")]
    [InlineData("public partial class Item;", "public partial class Item { public int More; }")]
    public void Of_AnEditThatTheFirstMachineCannotNotice_TheOthersDo(string before, string after)
    {
        string[] files = ["[StateMachine] partial class First;", "[StateMachine] partial class Last { Item? item; }", "public sealed partial class Item { public int A; } [Odd] partial class O;"];
        CSharpCompilation compilation = Consumer.Compile([.. files, "class Aside;", before]);
        MachinesOf(compilation);

        // An edit that concerns none comes between, so that only the first machine has seen the project as it last was.
        compilation = compilation.ReplaceSyntaxTree(compilation.SyntaxTrees[^2], Consumer.Compile("class Beside;").SyntaxTrees[^1]);
        MachinesOf(compilation);

        CSharpCompilation fresh = Consumer.Compile([.. files, "class Beside;", after]);
        Assert.Equal<MachineModel>(MachinesOf(fresh), MachinesOf(compilation.ReplaceSyntaxTree(compilation.SyntaxTrees[^1], Consumer.Compile(after).SyntaxTrees[^1])));
    }

    [Fact]
    public void Of_FilesChangePlaces_SoDoTheirMachines()
    {
        CSharpCompilation compilation = Consumer.Compile("[StateMachine] partial class A;", "[StateMachine] partial class B;", "[StateMachine] partial class C;");
        SyntaxTree middle = compilation.SyntaxTrees[^2];
        MachinesOf(compilation);

        Assert.Equal(["A", "C", "B"], MachinesOf(compilation.RemoveSyntaxTrees(middle).AddSyntaxTrees(middle)).Select(machine => machine.WireName));
    }

    [SlowFact]
    public void Get_OptionsOrAReferencedProjectChanged_ParsesAgain()
    {
        CSharpCompilation compilation = Consumer.Compile(Machine, Other);
        Assert.NotEqual(ModelOf(compilation), ModelOf(compilation.WithOptions(compilation.Options.WithNullableContextOptions(NullableContextOptions.Disable))));

        CSharpCompilation alone = Consumer.Compile(Machine);
        MachineModel first = WithLibrary(alone, usual: 1).Model;
        (MachineModel second, WeakReference library) = WithLibrary(alone, usual: 2);
        GC.Collect();

        Assert.NotEqual(first, second);
        Assert.False(library.IsAlive);
        GC.KeepAlive(alone);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static (MachineModel Model, WeakReference Library) WithLibrary(CSharpCompilation compilation, int usual)
    {
        CSharpCompilation library = Consumer.Compile($"public sealed record Item(int X) {{ public const int Usual = {usual}; }}").WithAssemblyName("Library");
        return (ModelOf(compilation.AddReferences(library.ToMetadataReference())), new WeakReference(library));
    }

    private static EquatableArray<MachineModel> MachinesOf(Compilation compilation) => ParsedMachines.Of(compilation, TestContext.Current.CancellationToken);

    /// <summary>With a new driver, which has no equal model of its own to give instead.</summary>
    private static MachineModel ModelOf(Compilation compilation) => (MachineModel)Consumer.Driver()
        .RunGenerators(compilation, TestContext.Current.CancellationToken).GetRunResult().Results.Single().TrackedSteps[DikeGenerator.MachinesStep].Single().Outputs.Single().Value;
}
