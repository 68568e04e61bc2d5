extern alias Analysis;

using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.RegularExpressions;
using Basic.Reference.Assemblies;
using MemoryPack;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace Dike.Generators.Tests.Consumers;

/// <summary>
/// A user's project: source files compiled with the generator under warnings as errors, and, when asked, loaded and run.
/// </summary>
internal sealed class Consumer
{
    public static readonly CSharpParseOptions ParseOptions =
        CSharpParseOptions.Default.WithLanguageVersion(LanguageVersion.CSharp14).WithDocumentationMode(DocumentationMode.Diagnose);

    private const string Usings = """
        global using System;
        global using System.Collections.Generic;
        global using System.Collections.Immutable;
        global using System.Linq;
        global using System.Threading;
        global using System.Threading.Tasks;
        global using Dike;
        """;

    private static readonly ImmutableArray<MetadataReference> References =
    [
        .. Net100.References.All,
        MetadataReference.CreateFromFile(typeof(IDikeClient).Assembly.Location),
        MetadataReference.CreateFromFile(typeof(MemoryPackReader).Assembly.Location),
        MetadataReference.CreateFromFile(typeof(Microsoft.Extensions.Logging.ILogger).Assembly.Location),
    ];

    // CS1591: test machines are not documented; generated members are covered by their own pragma in any case.
    // CS1701: MemoryPack is built for an older runtime; the SDK leaves this warning out too.
    private static readonly CSharpCompilationOptions Options = new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary)
        .WithNullableContextOptions(NullableContextOptions.Enable)
        .WithGeneralDiagnosticOption(ReportDiagnostic.Error)
        .WithWarningLevel(9999)
        .WithSpecificDiagnosticOptions([new("CS1591", ReportDiagnostic.Suppress), new("CS1701", ReportDiagnostic.Suppress)]);

    /// <summary>Projects that grow from this one share its references, which the compiler then binds and reads only once.</summary>
    private static readonly CSharpCompilation Empty = CSharpCompilation.Create("Consumer", [], References, Options);

    private readonly CSharpCompilation _output;

    private Consumer(GeneratorDriverRunResult result, CSharpCompilation output)
    {
        Result = result;
        _output = output;
    }

    public GeneratorDriverRunResult Result { get; }

    /// <summary>Warnings and errors of the user's code and the generated code together.</summary>
    public ImmutableArray<Diagnostic> Problems => field.IsDefault ? field = ProblemsAmong(_output.GetDiagnostics()) : field;

    /// <summary>The generated files by hint name.</summary>
    public IReadOnlyDictionary<string, string> Files =>
        Result.Results.SelectMany(result => result.GeneratedSources).ToDictionary(source => source.HintName, source => source.SourceText.ToString());

    public static CSharpCompilation Compile(params string[] sources) =>
        Empty.AddSyntaxTrees(sources.Prepend(Usings).Select((source, index) => CSharpSyntaxTree.ParseText(source, ParseOptions, $"File{index}.cs")));

    public static GeneratorDriver Driver() => CSharpGeneratorDriver.Create(
        [new DikeGenerator().AsSourceGenerator()],
        parseOptions: ParseOptions,
        driverOptions: new GeneratorDriverOptions(IncrementalGeneratorOutputKind.None, trackIncrementalGeneratorSteps: true));

    public static Consumer Of(params string[] sources) => Recorded("", sources);

    /// <summary>A project with these lines in its contract file.</summary>
    public static Consumer Recorded(string contracts, params string[] sources) => Run(Driver().AddAdditionalTexts([new ContractFile(contracts)]), Compile(sources));

    /// <summary>As <see cref="Recorded"/>, with the code hashes that a deploy needs.</summary>
    public static Consumer Hashed(string contracts, string source) =>
        Run(Driver().AddGenerators([new IdentityGenerator().AsSourceGenerator()]).AddAdditionalTexts([new ContractFile(contracts)]), Compile(source));

    /// <summary>The project as a build has it that runs the analyzers, in which commands that are marked as proven count as such.</summary>
    public static Consumer Trusting(CSharpCompilation project) => Built(project, "DIKE_PROOFS");

    /// <summary>As <see cref="Trusting"/>, with the code hashes and the blocks that a workflow needs to run.</summary>
    public static Consumer WithWorkflows(CSharpCompilation project) =>
        Built(project, "DIKE_PROOFS", new IdentityGenerator().AsSourceGenerator(), new BlockGenerator().AsSourceGenerator());

    /// <summary>The project with both generators, under a symbol of <c>Dike.targets</c>.</summary>
    public static Consumer Built(CSharpCompilation project, string symbol, params ISourceGenerator[] others)
    {
        CSharpParseOptions options = ParseOptions.WithPreprocessorSymbols(symbol);
        return Run(
            Driver().AddGenerators([new Analysis::Dike.Analyzers.GuardsGenerator().AsSourceGenerator(), .. others]).WithUpdatedParseOptions(options),
            ParsedWith(options, project));
    }

    /// <summary>The project with another generator, whose interceptors are in this namespace.</summary>
    public static Consumer Intercepted(CSharpCompilation project, string space, ISourceGenerator other)
    {
        CSharpParseOptions options = ParseOptions.WithFeatures([new("InterceptorsNamespaces", space)]);
        return Run(Driver().AddGenerators([other]).WithUpdatedParseOptions(options), ParsedWith(options, project));
    }

    /// <summary>The project with what is generated for it, as analyzers see it.</summary>
    public static Compilation Generated(CSharpCompilation project)
    {
        Driver().RunGeneratorsAndUpdateCompilation(project, out Compilation output, out _, TestContext.Current.CancellationToken);
        return output;
    }

    public static Consumer Referencing(MetadataReference library, string source) => Run(Driver(), Compile(source).AddReferences(library));

    private static Consumer Run(GeneratorDriver driver, CSharpCompilation project)
    {
        driver = driver.RunGeneratorsAndUpdateCompilation(project, out Compilation output, out ImmutableArray<Diagnostic> reported, TestContext.Current.CancellationToken);
        Assert.Empty(reported);
        GeneratorDriverRunResult result = driver.GetRunResult();
        Assert.All(result.Results, one => Assert.Null(one.Exception));
        return new Consumer(result, (CSharpCompilation)output);
    }

    /// <summary>The only generated file.</summary>
    public string SingleFile() => Assert.Single(Files).Value;

    /// <summary>Fails with the diagnostics and the lines they stand on.</summary>
    public void AssertClean() => AssertNone(Problems);

    /// <summary>Compiles, expecting no warning, and loads the assembly.</summary>
    public Assembly Load() => Load(_output);

    /// <summary>As <see cref="Load()"/>, after a text in the generated files was replaced: for what this machine cannot be.</summary>
    public static Assembly LoadReplaced(string generated, string replacement, params string[] sources)
    {
        IEnumerable<string> files = Of(sources).Files.Values;
        Assert.All(files, file => Assert.Contains(generated, file, StringComparison.Ordinal));
        return Load(Compile([.. sources, .. files.Select(file => file.Replace(generated, replacement, StringComparison.Ordinal))]));
    }

    /// <summary>As <see cref="Load()"/>, for a project that is built against the reference assembly of a library and runs with that library, or with a later version of it.</summary>
    public static Assembly LoadWithLibrary(string source, string library, string? later = null, string contracts = "")
    {
        EmitOptions surface = new(metadataOnly: true, includePrivateMembers: false);
        using MemoryStream reference = Emit(Compile(library).WithAssemblyName("Library"), surface);
        Consumer project = Run(Driver().AddAdditionalTexts([new ContractFile(contracts)]), Compile(source).AddReferences(MetadataReference.CreateFromStream(reference)));
        return Load(Compile(later ?? library).WithAssemblyName("Library"), project._output);
    }

    /// <summary>The same against the library's whole assembly, as a build has it for a project reference.</summary>
    public static Assembly LoadWithProject(string source, string library, string contracts = "", string? later = null, bool hasFacts = false)
    {
        using MemoryStream reference = Emit(hasFacts ? WithFacts(library) : Compile(library).WithAssemblyName("Library"));
        Consumer project = Run(Driver().AddAdditionalTexts([new ContractFile(contracts)]), Compile(source).AddReferences(MetadataReference.CreateFromStream(reference)));
        return Load(Compile(later ?? library).WithAssemblyName("Library"), project._output);
    }

    /// <summary>The same with its facts, after it was made sure that an editor, which has the library's source, generates the same.</summary>
    public static Assembly LoadWithProjectAsEdited(string source, string library)
    {
        CSharpCompilation other = Compile(library).WithAssemblyName("Library");
        using MemoryStream reference = Emit(WithFacts(library));
        Consumer built = Run(Driver(), Compile(source).AddReferences(MetadataReference.CreateFromStream(reference)));
        Assert.Equal(TextOf(built), TextOf(Run(Driver(), Compile(source).AddReferences(other.ToMetadataReference()))));
        return Load(other, built._output);

        // The library has no file, so the build cannot read the IL of its constructors, and has more notes of code.
        static string TextOf(Consumer project) => Regex.Replace(project.SingleFile(), @"\s*CallNotes = (?s:.*?)\\n"",", notes =>
            string.Concat(Regex.Matches(notes.Value, "\"#.*\"").Where(note => !note.Value.Contains(" code {", StringComparison.Ordinal))));
    }

    /// <summary>A project that has a library under these aliases.</summary>
    public static Consumer WithAliases(string source, string library, params string[] aliases)
    {
        using MemoryStream reference = Emit(Compile(library).WithAssemblyName("Library"));
        return Run(Driver(), Compile(source).AddReferences(MetadataReference.CreateFromStream(reference).WithAliases(aliases)));
    }

    /// <summary>As <see cref="Load()"/>, with a library in C# 7.3, as one for .NET Standard is.</summary>
    public static Assembly LoadWithOldLibrary(string source, string library)
    {
        CSharpCompilation old = CSharpCompilation.Create(
            "Library", [CSharpSyntaxTree.ParseText(library, new CSharpParseOptions(LanguageVersion.CSharp7_3))], Net100.References.All, new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
        using MemoryStream reference = Emit(old);
        return Load(old, Run(Driver(), Compile(source).AddReferences(MetadataReference.CreateFromStream(reference)))._output);
    }

    /// <summary>As <see cref="Load()"/>, with code that the generator has not seen, as that of another one is.</summary>
    public Assembly LoadBeside(string unseen) => Load(_output.AddSyntaxTrees(CSharpSyntaxTree.ParseText(unseen, ParseOptions)));

    private static CSharpCompilation WithFacts(string library)
    {
        CSharpParseOptions options = ParseOptions.WithPreprocessorSymbols("DIKE_FACTS");
        return Run(
            CSharpGeneratorDriver.Create([new Analysis::Dike.Analyzers.FactsGenerator().AsSourceGenerator()], parseOptions: options), ParsedWith(options, Compile(library)).WithAssemblyName("Library"))._output;
    }

    private static CSharpCompilation ParsedWith(CSharpParseOptions options, CSharpCompilation project) =>
        project.RemoveAllSyntaxTrees().AddSyntaxTrees(project.SyntaxTrees.Select(tree => CSharpSyntaxTree.ParseText(tree.GetText(), options, tree.FilePath)));

    /// <summary>Loads all into one context and gives the last.</summary>
    private static Assembly Load(params CSharpCompilation[] compilations)
    {
        // No context of these tests is collectible: the runtime begins to unload one that nothing names, while its code still runs.
        AssemblyLoadContext context = new("Consumer");
        return Array.ConvertAll(compilations, compilation =>
        {
            using MemoryStream image = Emit(compilation);
            return context.LoadFromStream(image);
        })[^1];
    }

    private static MemoryStream Emit(CSharpCompilation compilation, EmitOptions? options = null)
    {
        var image = new MemoryStream();
        EmitResult result = compilation.Emit(image, options: options, cancellationToken: TestContext.Current.CancellationToken);
        AssertNone(ProblemsAmong(result.Diagnostics));
        image.Position = 0;
        return image;
    }

    private static ImmutableArray<Diagnostic> ProblemsAmong(IEnumerable<Diagnostic> all) => [.. all.Where(diagnostic => diagnostic.Severity >= DiagnosticSeverity.Warning)];

    private static void AssertNone(ImmutableArray<Diagnostic> problems) => Assert.True(
        problems.IsEmpty,
        string.Join('\n', problems.Take(20).Select(problem => $"{problem}\n    {problem.Location.SourceTree?.GetText().Lines[problem.Location.GetLineSpan().StartLinePosition.Line]}")));
}
