using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers;

/// <summary>
/// Tries the proofs that nobody has asked for. It is an analyzer of its own because the compiler does not run one that has nothing but infos: editors show the hint, and builds do not pay for it.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ProofHintAnalyzer : DiagnosticAnalyzer
{
    /// <summary>Defined by <c>Dike.targets</c> where marks count.</summary>
    private const string MarksCount = "DIKE_PROOFS";

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [DIKE0064_CouldBeProven.Descriptor];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(OnCompilationStart);
    }

    private static void OnCompilationStart(CompilationStartAnalysisContext context)
    {
        if (context.Compilation.Defines(MarksCount) && KnownTypes.IfMachinesIn(context.Compilation) is { } types)
        {
            var engine = new DeterminismEngine(context.Compilation, types);
            ILookup<SyntaxTree, INamedTypeSymbol> machines = types.MachinesIn(context.Compilation.Assembly.GlobalNamespace).ByFile();
            context.RegisterSemanticModelAction(file => machines[file.SemanticModel.SyntaxTree]
                .SelectMany(machine => DIKE0064_CouldBeProven.Check(machine, file.SemanticModel.SyntaxTree, engine.With(file.CancellationToken))).ToList().ForEach(file.ReportDiagnostic));
        }
    }
}
