using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Host.Mef;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers.Tests.Verification;

/// <summary>A project of one source file as its author takes it through time: edits, fixes, releases. Generator and all analyzers run on it, as in a build, and fixes see the generated code, as in an editor.</summary>
internal sealed class UserProject : IDisposable
{
    public const string Shipped = "DikeContracts.Shipped.txt";
    public const string Unshipped = "DikeContracts.Unshipped.txt";

    private static readonly AnalyzerFileReference Generator = new(typeof(Generators.DikeGenerator).Assembly.Location, new LoadedAlready());

    /// <summary>The contract files of each shipped source. Many tests edit the same one, and recording it takes several compilations.</summary>
    private static readonly ConcurrentDictionary<string, (string Name, string? Path, SourceText Text)[]> ShippedFiles = new();

    private readonly AdhocWorkspace _workspace;
    private Project _project;
    private (Project Project, int MoreAnalyzers, ImmutableArray<Diagnostic> Diagnostics) _analyzed;

    public UserProject(string source, CSharpParseOptions? options = null, string host = WorkspaceKind.Host)
    {
        _workspace = new(MefHostServices.DefaultHost, host);
        _project = _workspace.AddProject("Machines", LanguageNames.CSharp)
            .WithParseOptions(options ?? AnalyzerRun.Parse).WithCompilationOptions(AnalyzerRun.Compile().Options).WithMetadataReferences(References.All)
            .AddAnalyzerReference(Generator).AddDocument("Machines.cs", Verify.WithUsings(source)).Project;
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>A project whose contracts are recorded and shipped.</summary>
    public static async Task<UserProject> ShippedAsync(string source, MetadataReference? library = null)
    {
        var project = new UserProject(source);
        if (library is not null)
        {
            project.Reference(library);
        }
        else if (ShippedFiles.TryGetValue(source, out var files))
        {
            foreach ((string name, string? path, SourceText text) in files)
            {
                project._project = project._project.AddAdditionalDocument(name, text, filePath: path).Project;
            }

            return project;
        }

        await project.FixAllAsync(new ContractFixProvider());
        project.Write(Shipped, await project.ReadAsync(Unshipped));
        project.Write(Unshipped, "");
        Assert.Empty(await project.DiagnosticsAsync());
        if (library is null)
        {
            ShippedFiles[source] = await Task.WhenAll(
                project._project.AdditionalDocuments.Select(async file => (file.Name, file.FilePath, await file.GetTextAsync(Token))));
        }

        return project;
    }

    /// <summary>Gives it another build of a library that it uses.</summary>
    public List<DiagnosticAnalyzer> MoreAnalyzers { get; } = [];

    public void Reference(MetadataReference library) => _project = _project.WithMetadataReferences([.. References.All, library]);

    /// <summary>Gives it a project as a build does: the assembly, and the sources beside it.</summary>
    public void Build(CSharpCompilation library)
    {
        Reference(Libraries.OtherAssemblies.Compiled(Libraries.OtherAssemblies.WithFacts(library, FactsGenerator.Unasked)));
        foreach (AdditionalText file in Libraries.OtherAssemblies.SourcesOf(library))
        {
            _project = _project.AddAdditionalDocument(Path.GetFileName(file.Path), file.GetText(Token)!, filePath: file.Path).Project;
        }
    }

    public async Task<string> SourceAsync() => (await _project.Documents.Single().GetTextAsync(Token)).ToString();

    public async Task EditAsync(string before, string after)
    {
        string source = await SourceAsync();
        Assert.Contains(before, source, StringComparison.Ordinal);
        _project = _project.Documents.Single().WithText(SourceText.From(source.Replace(before, after, StringComparison.Ordinal))).Project;
    }

    public async Task<string> ReadAsync(string file) => (await _project.AdditionalDocuments.Single(one => one.Name == file).GetTextAsync(Token)).ToString();

    public void Write(string file, string text) =>
        _project = _project.Solution.WithAdditionalDocumentText(_project.AdditionalDocuments.Single(one => one.Name == file).Id, SourceText.From(text)).Projects.Single();

    /// <summary>The errors of the compiler, and all that the analyzers say.</summary>
    public async Task<ImmutableArray<Diagnostic>> DiagnosticsAsync()
    {
        if (_analyzed.Project == _project && _analyzed.MoreAnalyzers == MoreAnalyzers.Count)
        {
            return _analyzed.Diagnostics;
        }

        // The workspace keeps the failures of a generator to itself.
        Compilation written = CSharpCompilation.Create(
            _project.AssemblyName,
            [(await _project.Documents.Single().GetSyntaxTreeAsync(Token))!],
            _project.MetadataReferences,
            (CSharpCompilationOptions?)_project.CompilationOptions);
        CSharpGeneratorDriver.Create([new Generators.DikeGenerator().AsSourceGenerator()], _project.AnalyzerOptions.AdditionalFiles, (CSharpParseOptions?)_project.ParseOptions)
            .RunGeneratorsAndUpdateCompilation(written, out Compilation generated, out ImmutableArray<Diagnostic> failures, Token);
        Assert.Empty(failures);
        ImmutableArray<Diagnostic> all = await generated.WithAnalyzers([new HandlerDeterminismAnalyzer(), new MachineShapeAnalyzer(),
            new ContractAnalyzer(), new HintAnalyzer(), .. MoreAnalyzers], _project.AnalyzerOptions)
            .GetAllDiagnosticsAsync(Token);
        all = all.RemoveAll(said => said.Id.StartsWith("CS", StringComparison.Ordinal) && said.Severity < DiagnosticSeverity.Error);
        _analyzed = (_project, MoreAnalyzers.Count, all);
        return all;
    }

    public async Task AssertSaysAsync(string id, string words)
    {
        Diagnostic said = Assert.Single(await DiagnosticsAsync());
        Assert.Contains(words, said.GetMessage(null), StringComparison.Ordinal);
        Assert.Equal(id, said.Id);
    }

    /// <summary>Applies the fix that is offered for the first diagnostic, to all of its kind. Where that is the only one, the fix and its fix-all must come to the same.</summary>
    /// <returns>False if none is offered.</returns>
    public async Task<bool> FixAllAsync(CodeFixProvider provider)
    {
        (Diagnostic[] diagnostics, CodeAction? action) = await OfferedAsync(provider);
        if (action is null)
        {
            return false;
        }

        await FixAllAsync(provider, diagnostics, action);
        if (diagnostics.Length == 1)
        {
            Assert.Equal(await TextsOfAsync(await ResultOfAsync(action)), await TextsOfAsync(_project));
        }

        return true;
    }

    /// <summary>As <c>dotnet format</c> does: it asks for the fix-all also if nothing is offered for the first diagnostic.</summary>
    public async Task FormatAsync(CodeFixProvider provider)
    {
        (Diagnostic[] diagnostics, CodeAction? action) = await OfferedAsync(provider);
        await FixAllAsync(provider, diagnostics, action);
    }

    /// <returns>False if none is offered.</returns>
    public async Task<bool> FixFirstAsync(CodeFixProvider provider)
    {
        (_, CodeAction? action) = await OfferedAsync(provider);
        _project = action is null ? _project : await ResultOfAsync(action);
        return action is not null;
    }

    public void Dispose() => _workspace.Dispose();

    private static async Task<Project> ResultOfAsync(CodeAction action) => (await action.GetOperationsAsync(Token)).OfType<ApplyChangesOperation>().Single().ChangedSolution.Projects.Single();

    private static Task<string[]> TextsOfAsync(Project project) =>
        Task.WhenAll(project.AdditionalDocuments.Concat(project.Documents).OrderBy(file => file.Name, StringComparer.Ordinal).Select(async file => (await file.GetTextAsync(Token)).ToString()));

    private async Task FixAllAsync(CodeFixProvider provider, Diagnostic[] diagnostics, CodeAction? first)
    {
        var all = new FixAllContext(_project.Documents.Single(), provider, FixAllScope.Solution, first?.EquivalenceKey, provider.FixableDiagnosticIds, new Found(diagnostics), Token);
        _project = await ResultOfAsync((await provider.GetFixAllProvider()!.GetFixAsync(all))!);
    }

    private async Task<(Diagnostic[] Fixable, CodeAction? ForFirst)> OfferedAsync(CodeFixProvider provider)
    {
        Diagnostic[] diagnostics = [.. (await DiagnosticsAsync()).Where(diagnostic => provider.FixableDiagnosticIds.Contains(diagnostic.Id)).OrderBy(diagnostic => diagnostic.Location.SourceSpan.Start)];
        CodeAction? action = null;
        await provider.RegisterCodeFixesAsync(new CodeFixContext(_project.Documents.Single(), diagnostics[0], (offered, _) => action = offered, Token));
        return (diagnostics, action);
    }

    private sealed class LoadedAlready : IAnalyzerAssemblyLoader
    {
        public void AddDependencyLocation(string fullPath) => Assert.Equal(typeof(Generators.DikeGenerator).Assembly.Location, fullPath);

        public Assembly LoadFromPath(string fullPath) => typeof(Generators.DikeGenerator).Assembly;
    }

    private sealed class Found(IEnumerable<Diagnostic> diagnostics) : FixAllContext.DiagnosticProvider
    {
        public override Task<IEnumerable<Diagnostic>> GetAllDiagnosticsAsync(Project project, CancellationToken cancellationToken) => Task.FromResult(diagnostics);

        public override Task<IEnumerable<Diagnostic>> GetDocumentDiagnosticsAsync(Document document, CancellationToken cancellationToken) => Task.FromResult(diagnostics);

        public override Task<IEnumerable<Diagnostic>> GetProjectDiagnosticsAsync(Project project, CancellationToken cancellationToken) => Task.FromResult<IEnumerable<Diagnostic>>([]);
    }
}
