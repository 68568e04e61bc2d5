using System.Collections.Immutable;
using Dike.Analyzers.Rules;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers;

/// <summary>Checks the generator's lists of <c>catch</c> and <c>finally</c> blocks against the compiled code. An editor has no such lists.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class BlockAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
        [DIKE0000_AnalyzerFailed.Descriptor, DIKE0105_BlockIsUnclear.Descriptor];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();

        // A helper that another generator has written is in no list.
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.Analyze | GeneratedCodeAnalysisFlags.ReportDiagnostics);
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, Start));
    }

#pragma warning disable RS1013 // GuardedAnalysis takes a start action, as for the other analyzers.
    private static void Start(CompilationStartAnalysisContext start)
#pragma warning restore RS1013
    {
        if (start.Compilation.DefinedSymbols().Contains(KnownNames.DesignTimeSymbol)
            || start.Compilation.GetTypeByMetadataName(KnownNames.WorkflowBlocksAttribute) is null)
        {
            return;
        }

        start.RegisterCompilationEndAction(end =>
        {
            foreach (Diagnostic fault in DIKE0105_BlockIsUnclear.Check(end.Compilation, end.CancellationToken))
            {
                end.ReportDiagnostic(fault);
            }
        });
    }
}
