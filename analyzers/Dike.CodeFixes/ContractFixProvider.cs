using System.Collections.Immutable;
using System.Composition;
using Dike.Analyzers.Contracts;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.Formatting;
using Microsoft.CodeAnalysis.Text;

namespace Dike.CodeFixes;

/// <summary>Records the contract of a machine as it is: the unshipped file gets all that differs from the shipped one, which is never changed. Files that are missing are made.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(ContractFixProvider)), Shared]
public sealed class ContractFixProvider : CodeFixProvider
{
    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds { get; } =
    [
        DIKE0020_ContractNotRecorded.Id, DIKE0021_ContractBroken.Id, DIKE0022_ContractExtended.Id, DIKE0023_BehaviourChanged.Id, DIKE0029_TrialImportChanged.Id,
        DIKE0070_InitialValueMayChange.Id,
    ];

    /// <inheritdoc/>
    public override FixAllProvider GetFixAllProvider() => new OncePerProject(RecordAsync);

    /// <inheritdoc/>
    public override Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        if (!Consent.MayRecord(context.Document.Project))
        {
            return Task.CompletedTask;
        }

        string title = context.Diagnostics[0].Id == DIKE0021_ContractBroken.Id ? "Record the break" : "Record the contract";
        context.RegisterCodeFix(CodeAction.Create(title, cancellation => RecordAsync(context.Document.Project, context.Diagnostics, cancellation), title), context.Diagnostics);
        return Task.CompletedTask;
    }

    private static async Task<Solution> RecordAsync(Project project, IEnumerable<Diagnostic> diagnostics, CancellationToken cancellation)
    {
        if (!Consent.MayRecord(project))
        {
            return project.Solution;
        }

        TextDocument shippedFile = FileOf(project, ContractSet.ShippedFile);
        TextDocument unshippedFile = FileOf(shippedFile.Project, ContractSet.UnshippedFile);
        var shipped = new ContractSet((await shippedFile.GetTextAsync(cancellation).ConfigureAwait(false)).ToString());
        SourceText before = await unshippedFile.GetTextAsync(cancellation).ConfigureAwait(false);
        var unshipped = new ContractSet(before.ToString());
        var present = new ContractSet([.. diagnostics.Select(diagnostic => diagnostic.Properties[MachineContract.LinesProperty]!).Distinct()]);
        Compilation compilation = (await project.GetCompilationAsync(cancellation).ConfigureAwait(false))!;

        // Comments stay, and so does what cannot be read: it is somebody's to correct.
        IEnumerable<string> kept = before.Lines.Select(line => line.ToString().Trim()).Where(line => line.Length > 0 && (line[0] == '#' || ContractLine.Parse(line) is null));
        IEnumerable<ContractSheet> sheets = unshipped.Sheets.Where(sheet => present.Find(sheet.Machine) is null)
            .Concat(WithBodies(present, compilation, cancellation).Select(sheet => Unshipped(shipped.Find(sheet.Machine), sheet)))
            .OrderBy(sheet => sheet.Machine, StringComparer.Ordinal);
        string text = string.Concat(kept.Select(line => line + "\n")) + string.Concat(sheets);
        return unshippedFile.Project.Solution.WithAdditionalDocumentText(unshippedFile.Id, SourceText.From(text, before.Encoding));
    }

    private static IEnumerable<ContractSheet> WithBodies(ContractSet present, Compilation compilation, CancellationToken cancellation)
    {
        DeterminismEngine engine = DeterminismEngine.Across(compilation, []).With(cancellation);
        return from type in engine.Types.MachinesIn(engine.Compilation.Assembly.GlobalNamespace)
               let attribute = engine.Types.MachineAttribute(type)!
               let sheet = present.Find(SymbolNames.WireNameOf(type, attribute))
               where sheet is not null
               select new BodyHashes(type, engine).AddTo(sheet);
    }

    private static ContractSheet Unshipped(ContractSheet? shipped, ContractSheet present)
    {
        IEnumerable<ContractLine> retired = shipped?.Lines.Where(line => !line.IsRetired && present.Find(line.Key.Kind, line.Name) is null).Select(line => line with { IsRetired = true }) ?? [];
        return new ContractSheet(present.Machine, present.Lines.Where(line => shipped?.Find(line.Key.Kind, line.Name)?.ToString() != line.ToString()).Concat(retired));
    }

    private static TextDocument FileOf(Project project, string name) =>
        project.AdditionalDocuments.FirstOrDefault(file => Path.GetFileName(file.FilePath ?? file.Name) == name)
        ?? project.AddAdditionalDocument(name, "", filePath: Path.Combine(Path.GetDirectoryName(project.FilePath) ?? "", name));
}
