using System.Collections.Immutable;
using Dike.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers;

#pragma warning disable RS1012 // The methods of this class register with the inner context.

/// <summary>
/// Registers an analyzer's actions so that an exception is an error. The compiler only warns of a failed analyzer (AD0001), so unchecked
/// handlers would pass. Raising that warning to an error would also fail the build for analyzers that are not Dike's.
/// </summary>
internal sealed class GuardedAnalysis(CompilationStartAnalysisContext inner, string analyzer)
    : CompilationStartAnalysisContext(inner.Compilation, inner.Options, inner.CancellationToken)
{
    /// <summary>Guards a start action, and all actions that it registers.</summary>
    public static Action<CompilationStartAnalysisContext> Of(DiagnosticAnalyzer analyzer, Action<CompilationStartAnalysisContext> start) =>
        context => new GuardedAnalysis(context, analyzer.GetType().Name).Start(start);

    public override void RegisterCompilationEndAction(Action<CompilationAnalysisContext> action) =>
        inner.RegisterCompilationEndAction(Guard(action, static end => (end.ReportDiagnostic, Location.None)));

    public override void RegisterSemanticModelAction(Action<SemanticModelAnalysisContext> action) =>
        inner.RegisterSemanticModelAction(Guard(action, static file => (file.ReportDiagnostic, StartOf(file.SemanticModel.SyntaxTree))));

    public override void RegisterSyntaxTreeAction(Action<SyntaxTreeAnalysisContext> action) =>
        inner.RegisterSyntaxTreeAction(Guard(action, static file => (file.ReportDiagnostic, StartOf(file.Tree))));

    public override void RegisterSymbolAction(Action<SymbolAnalysisContext> action, ImmutableArray<SymbolKind> symbolKinds) =>
        inner.RegisterSymbolAction(Guard(action, static one => (one.ReportDiagnostic, one.Symbol.Locations[0])), symbolKinds);

    public override void RegisterOperationAction(Action<OperationAnalysisContext> action, ImmutableArray<OperationKind> operationKinds) =>
        inner.RegisterOperationAction(Guard(action, static one => (one.ReportDiagnostic, one.Operation.Syntax.GetLocation())), operationKinds);

    public override void RegisterSyntaxNodeAction<TKind>(Action<SyntaxNodeAnalysisContext> action, ImmutableArray<TKind> syntaxKinds) =>
        inner.RegisterSyntaxNodeAction(Guard(action, static one => (one.ReportDiagnostic, one.Node.GetLocation())), syntaxKinds);

    public override void RegisterCodeBlockAction(Action<CodeBlockAnalysisContext> action) =>
        inner.RegisterCodeBlockAction(Guard(action, static one => (one.ReportDiagnostic, one.CodeBlock.GetLocation())));

    public override void RegisterCodeBlockStartAction<TKind>(Action<CodeBlockStartAnalysisContext<TKind>> action) =>
        throw new NotSupportedException("The actions of a code block's start would not be guarded.");

    private static Location StartOf(SyntaxTree file) => file.GetRoot().GetFirstToken(includeZeroWidth: true).GetLocation();

    private void Start(Action<CompilationStartAnalysisContext> start)
    {
        try
        {
            start(this);
        }
        catch (Exception failure) when (!CancellationToken.IsCancellationRequested)
        {
            // A start action cannot report.
            inner.RegisterCompilationEndAction(end => end.ReportDiagnostic(DIKE0000_AnalyzerFailed.Create(analyzer, Location.None, failure)));
        }
    }

    private Action<T> Guard<T>(Action<T> action, Func<T, (Action<Diagnostic> Report, Location Location)> placeOf) => context =>
    {
        try
        {
            action(context);
        }
        catch (Exception failure) when (failure.GetBaseException() is not OperationCanceledException)
        {
            (Action<Diagnostic> report, Location location) = placeOf(context);
            report(DIKE0000_AnalyzerFailed.Create(analyzer, location, failure));
        }
    };
}
