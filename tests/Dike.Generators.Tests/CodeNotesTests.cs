using System.Text.RegularExpressions;
using Dike.Generators.Tests.Consumers;
using Dike.Json;
using Dike.Migration;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace Dike.Generators.Tests;

/// <summary>Which types the tools take without running their code, wherever the types are declared.</summary>
public sealed class CodeNotesTests : IDisposable
{
    private const string None = "";
    private const string Constructor = "its constructor has code";

    private const string Helpers = """
        public static class Guard { public static int Positive(int n) => n > 0 ? n : throw new ArgumentException(); }
        public abstract record Tagged(string Kind);
        public abstract record Validated { protected Validated() => Validate(); protected abstract void Validate(); }
        public abstract class Entity { protected Entity(int n) => N = Guard.Positive(n); public int N { get; } }
        public class Open { public virtual int N { get; set; } }
        """;

    /// <summary>Each declares a type <c>T</c>.</summary>
    private static readonly (string Source, string Code)[] Cases =
    [
        ("public sealed record T(int N, string S = \"\", int C = 0, int D = 0, int E = 0);", None),
        ("public readonly record struct T(Guid Value);", None),
        ("public sealed record T(int N) { public Guid Id { get; init; } = Guid.NewGuid(); public int Twice => N * 2; }", None),
        ("public sealed record T(int N, string S) { public T(int n) : this(n, \"EUR\") { } }", None),
        ("public sealed record T(string Kind, int N) : Tagged(Kind);", None),
        ("public sealed record T(int N) : Tagged(\"cash\");", None),
        ("public sealed class T { public required string S { get; init; } public decimal D { get; set; } = 1.5m; public int F; }", None),
        ("public sealed class T { public T() { Tags = []; } public List<string> Tags { get; } }", None),
        ("public class T { public T(int n, string s) { N = n; this.S = s; } public int N { get; } public string S { get; private set; } }", None),
        ("public sealed class T(int n) { public int N { get; } = n; }", None),
        ("public readonly struct T { public T(int n) => N = n; public readonly int N; }", None),
        ("public sealed class T { public T(int n) => N = Guard.Positive(n); public int N { get; } }", Constructor),
        ("public sealed class T { public T(string s) => S = s.Trim(); public string S { get; } }", Constructor),
        ("public sealed class T { public T(int n) { N = n; Guard.Positive(N); } public int N { get; } }", Constructor),
        ("public sealed class T { public T(int n) { } public int N { get; set; } }", Constructor),
        ("public sealed record T(int N) { public int N { get; init; } = Guard.Positive(N); }", Constructor),
        ("public sealed record T(int N) { public int Twice { get; init; } = N * 2; }", Constructor),
        ("public sealed record T(string S) : Tagged(S.Trim());", Constructor),
        ("public readonly record struct T(int N) { public int N { get; } = N > 0 ? N : 0; }", Constructor),
        ("public struct T { public T(int n) { N = n; Guard.Positive(n); } public int N { get; set; } }", Constructor),
        ("public sealed class T : Entity { public T(int n) : base(n) { } }", "a constructor of its base class Entity has code"),
        ("public sealed record T(int N) : Validated { protected override void Validate() => Guard.Positive(N); }",
            "a constructor of its base class Validated has code"),
        ("public sealed record T { private T(int n) => N = n; public int N { get; } public static T From(int n) => new(Guard.Positive(n)); }",
            "it has no public constructor for its members"),
        ("public sealed class T { public string S { get; init => field = value.Trim(); } = \"\"; }", "its property S has code"),
        ("public sealed class T : Open { public override int N { set => base.N = Guard.Positive(value); } }", "its property N has code"),
        ("public sealed class T { public string S { get; set; } = \"\"; public bool IsAdmin { get; private set; } }",
            "callers cannot set its member IsAdmin"),
        ("public sealed class T : System.Text.Json.Serialization.IJsonOnDeserialized { public int N; public void OnDeserialized() { } }",
            "it has code in OnDeserialized"),
        ("public sealed record T([property: System.Text.Json.Serialization.JsonRequired] int N);", "N has a JSON converter or JsonRequired"),
        ("public sealed record T([property: System.Text.Json.Serialization.JsonConverter(typeof(Guard))] int N);",
            "N has a JSON converter or JsonRequired"),
        ("public sealed record T([property: System.Text.Json.Serialization.JsonConverter("
            + "typeof(System.Text.Json.Serialization.JsonStringEnumConverter))] DayOfWeek Day);", None),
        ("public sealed record T([property: System.Text.Json.Serialization.JsonPropertyName(\"first\")] int A, int B);", None),
        ("public sealed record T([property: System.Text.Json.Serialization.JsonPropertyName(\"b\")] int A, int B);", "A has the name of B in JSON"),
    ];

    private static readonly string Library = Helpers + "public sealed record Box<V>(V Value);"
        + string.Concat(Cases.Select((one, index) => Regex.Replace(one.Source, @"\bT\b", $"T{index}") + "\n"));

    private static readonly string Machine = "[StateMachine] public partial class M { [Command] public void Pack(Box<(int A, string? B)> box) { }"
        + string.Concat(Cases.Select((_, index) => $"[Command] public void Put{index}(T{index} item) {{ }}")) + "}";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("dike-code-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void InTheMachinesProject() => AssertCases(Consumer.Of(Library, Machine));

    [Fact]
    public void InAnotherProjectOfAnEditor() => AssertCases(Consumer.Referencing(Project(Library).ToMetadataReference(), Machine));

    [SlowTheory]
    [InlineData(OptimizationLevel.Debug)]
    [InlineData(OptimizationLevel.Release)]
    public void InACompiledLibrary(OptimizationLevel level)
    {
        CSharpCompilation library = Project(Library);
        AssertCases(Consumer.Referencing(Compiled(library.WithOptions(library.Options.WithOptimizationLevel(level))), Machine));
    }

    [Fact]
    public void InAReferenceAssembly_AConstructorIsNotTakenForPlain()
    {
        MetadataReference surface = Compiled(Project("public sealed record Item(int N);"), new(metadataOnly: true, includePrivateMembers: false));

        Consumer build = Consumer.Referencing(surface, "[StateMachine] public partial class M { [Command] public void Put(Item item) { } }");

        Assert.Equal("the build could not read its constructor", CodeOf(build, "Item"));
    }

    [Fact]
    public void Guard_NamesEveryTypeAtAnyDepth_AndTheSchemaHasNoNote()
    {
        MachineContract contract = MachineProbe.Of(
            Consumer.Of("""
                public abstract record Payment;
                public sealed record Cash(int N) : Payment;
                public sealed record Card(string S) : Payment { public string S { get; } = S.Trim(); }
                public sealed class Secret { private int _n; public int N { get => _n; set => _n = value; } }
                public sealed record Box<V>(V Value);
                [StateMachine] public partial class M { [Command] public void Put(List<Payment> all, Box<(int A, Secret? B)> pair) { } }
                """).Load(),
            "M").Contract;
        var schema = MachineSchema.Parse(contract.Published + "# M code-noted | true\n", "M");
        Layout arguments = new LayoutReader(schema, schema).Arguments(schema.Sheet.Methods.Single());

        var guard = new ArgumentGuard(schema, arguments, WaivedChecks.None);

        Assert.EndsWith("run. Card: its constructor has code. Secret: its member _n is not public.", guard.Refusal, StringComparison.Ordinal);
        Assert.Equal("--unchecked Card --unchecked Secret", guard.Waivers);
        Assert.Null(new ArgumentGuard(schema, arguments, new(SkipsValidation: false, ["Card", "Secret"])).Refusal);
        Assert.DoesNotContain(" code ", contract.Schema.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Guard_RefusesAnEnum_WhoseNamesInJsonMeanOtherValues()
    {
        MachineContract contract = MachineProbe.Of(
            Consumer.Of("""
                public enum Plan { Trial, [System.Text.Json.Serialization.JsonStringEnumMemberName("trial")] Paid }
                [StateMachine] public partial class M { [Command] public void Put(Plan plan, DayOfWeek day) { } }
                """).Load(),
            "M").Contract;
        var schema = MachineSchema.Parse(contract.Published + "# M code-noted | true\n", "M");

        var guard = new ArgumentGuard(schema, new LayoutReader(schema, schema).Arguments(schema.Sheet.Methods.Single()), WaivedChecks.None);

        Assert.EndsWith("run. Plan: Paid has the name of Trial in JSON.", guard.Refusal, StringComparison.Ordinal);
    }

    private static CSharpCompilation Project(string source) => Consumer.Compile(source).WithAssemblyName("Library");

    private static string CodeOf(Consumer build, string type) =>
        Regex.Match(build.SingleFile(), $@"# M code \{{{type}\}} \| ([^\\]*)").Groups[1].Value;

    private static void AssertCases(Consumer build)
    {
        Assert.All(Cases.Index(), one => Assert.Equal(one.Item, (one.Item.Source, CodeOf(build, $"T{one.Index}"))));
        Assert.Equal(None, CodeOf(build, "Box<[^}]*>"));
    }

    private PortableExecutableReference Compiled(CSharpCompilation library, EmitOptions? options = null)
    {
        string path = Path.Combine(_folder.FullName, "Library.dll");
        using (FileStream file = File.Create(path))
        {
            Assert.Empty(library.Emit(file, options: options, cancellationToken: TestContext.Current.CancellationToken).Diagnostics
                .Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error));
        }

        return MetadataReference.CreateFromFile(path);
    }
}
