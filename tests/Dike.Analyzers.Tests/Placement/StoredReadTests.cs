using System.Collections.Immutable;
using Dike.Analyzers.Tests.Libraries;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Tests.Placement;

/// <summary>An index or unique rule takes a member only if C# reads what is stored, at every step of its path and in every project.</summary>
public sealed class StoredReadTests
{
    private const string Auto = "public virtual string? Text { get; set; }";
    private const string Getter = "has code, so C# may read another value";
    private const string Covered = "overrides or hides the stored 'Text'";
    private const string Partial = "public partial string? Text { get; set; } public partial string? Text";

    /// <summary>The members of a base class and of its subclass, and the refusal in the machine's project and in another one.</summary>
    private static readonly (string Above, string Below, string? Here, string? There)[] Cases =
    [
        (Auto, "", null, null),
        ("public string? Text;", "", null, null),
        ("public string? Text { get; set => field = value?.Trim(); }", "", null, null),
        ("public abstract string? Text { get; set; }", "public override string? Text { get; set; }", null, null),
        (Partial + " { get; set => field = value; }", "", null, Getter),
        ("public string? Text { get => field; set; }", "", null, Getter),
        ("public string? Text { get { return field; } set; }", "", null, Getter),
        ("public string? Text { get => field ?? \"draft\"; set; }", "", Getter, Getter),
        ("public string? Text { get { return field?.Trim(); } set; }", "", Getter, Getter),
        (Partial + " { get => field?.Trim(); set; }", "", Getter, Getter),
        ("public abstract string? Text { get; set; }", "public override string? Text { get => field?.Trim(); set; }", Getter, Getter),
        (Auto, "public override string? Text => base.Text?.Trim();", Covered, Covered),
        ("public string? Raw; public string? Text => Raw?.Trim();", "", "'Text'", "'Text'"),
    ];

    [SlowTheory]
    [InlineData(Place.Plain)]
    [InlineData(Place.ProjectInEditor)]
    [InlineData(Place.Package)]
    public async Task Path_EndsInAMember_IsTakenOnlyIfThatIsReadAsStored(Place place)
    {
        string types = string.Concat(Cases.Select((one, index) => $$"""
            public abstract partial class Above{{index}} { {{one.Above}} }
            public abstract class Below{{index}} : Above{{index}} { {{one.Below}} }
            public sealed class Item{{index}} : Below{{index}} { public int Id { get; set; } }

            """));
        (string Source, int Rules, string? Refusal)[] machines = [.. Cases.SelectMany((one, index) => MachinesOf(index)
            .Select(machine => (machine.Source, machine.Rules, place == Place.Plain ? one.Here : one.There)))];

        ImmutableArray<Diagnostic> said = await BuildAsync(place, types, machines.Select(machine => machine.Source));

        Assert.All(machines, (machine, index) =>
        {
            Diagnostic[] errors = [.. said.Where(one => one.Location.SourceTree?.FilePath == $"File{index}.cs")];
            Assert.True(errors.Length == (machine.Refusal is null ? 0 : machine.Rules), string.Join('\n', errors.AsEnumerable()));
            Assert.All(errors, error => Assert.Contains(machine.Refusal!, error.GetMessage(null), StringComparison.Ordinal));
        });
    }

    [SlowFact]
    public Task Path_HasCodeOrAHiddenMemberOnTheWay_IsRefused() => MarkedLines.AssertAsync(Verify.WithUsings("""
        public sealed record Home(string Town);
        public sealed record Person(Home? Home) { public Home? Home { get => field ?? new("none"); init; } = Home; }
        public sealed record Order { public List<Home> Stops { get => field ?? []; init; } }
        public abstract class Party { public string Email { get; set; } = ""; }
        [StateMachine, DikeUnique("Town", "_person.Home.Town")] partial class A { Person? _person; } // DIKE0116 getter of Person.Home
        [StateMachine, StateIndex("ByTown", "_all[].Home.Town")] partial class B { List<Person> _all = []; } // DIKE0115 getter of Person.Home
        [StateMachine, StateIndex("BySize", "_order.Stops.Count")] partial class C { Order? _order; } // DIKE0115 getter of Order.Stops
        [StateMachine, DikeUnique("Email", "Email")] partial class D : Party { new string Email => base.Email.Trim(); } // DIKE0116 hides
        [StateMachine, StateIndex("ByEmail", "Email")] partial class E : Party { [Transient] new string Email = ""; } // DIKE0115 hides
        """));

    [Fact]
    public Task Path_ThroughAReferenceAssembly_TakesOnlyAutomaticProperties() => MarkedLines.AssertAsync(
        Verify.WithUsings("""
            [StateMachine, DikeUnique("Town", "_home.Town"), StateIndex("ByTown", "_home.Town")] partial class A { Home? _home; }
            [StateMachine, StateIndex("ByZip", "_home.Zip")] partial class B { Home? _home; } // DIKE0115 stores no member 'Zip'
            [StateMachine, DikeUnique("Town", "_flat.Town")] partial class C { Flat? _flat; } // DIKE0116 overrides
            """),
        OtherAssemblies.Compiled(
            OtherAssemblies.Library("""
                public sealed record Home(string Town) { public string Zip => field ?? "none"; }
                public abstract record House { public virtual string? Town { get; init; } }
                public sealed record Flat : House { public override string? Town => base.Town?.Trim(); }
                """),
            isReference: true));

    private static (string Source, int Rules)[] MachinesOf(int index) =>
    [
        ($$"""[StateMachine, DikeUnique("A", "Text"), StateIndex("B", "Text")] partial class Root{{index}} : Below{{index}};""", 2),
        ($$"""[StateMachine, DikeUnique("A", "_one.Text"), StateIndex("B", "_one.Text")] partial class One{{index}} { Item{{index}}? _one; }""", 2),
        ($$"""[StateMachine, StateIndex("B", "_all[].Text")] partial class Many{{index}} { List<Item{{index}}> _all = []; }""", 1),
    ];

    /// <summary>The errors of the analyzers and of the generated code.</summary>
    private static async Task<ImmutableArray<Diagnostic>> BuildAsync(Place place, string types, IEnumerable<string> machines)
    {
        CSharpCompilation library = OtherAssemblies.Library(types);
        CSharpCompilation project = AnalyzerRun.Compile(machines.Select(Verify.WithUsings));
        project = AnalyzerRun.Generate(place switch
        {
            Place.Plain => project.AddSyntaxTrees(library.SyntaxTrees[0].WithFilePath("Types.cs")),
            Place.ProjectInEditor => project.AddReferences(library.ToMetadataReference()),
            _ => project.AddReferences(OtherAssemblies.Compiled(OtherAssemblies.WithFacts(library, FactsGenerator.Always))),
        });
        Assert.Empty(project.GetDiagnostics(TestContext.Current.CancellationToken).Where(one => one.Severity == DiagnosticSeverity.Error));
        return (await AnalyzerRun.DiagnosticsAsync(project)).RemoveAll(one => one.Severity != DiagnosticSeverity.Error);
    }
}
