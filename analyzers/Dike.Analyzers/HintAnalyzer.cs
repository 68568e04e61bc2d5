using System.Collections.Immutable;
using Dike.Analyzers.Contracts;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers;

/// <summary>
/// Tries the proofs that nobody has asked for, and finds the handlers whose code is not the recorded one. It is an analyzer of its own because the compiler does not run one that has nothing but infos:
/// editors show the hints, and builds do not pay for them.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class HintAnalyzer : DiagnosticAnalyzer
{
    /// <summary>Defined by <c>Dike.targets</c> where marks count.</summary>
    private const string MarksCount = "DIKE_PROOFS";

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [DIKE0022_ContractExtended.Descriptor, DIKE0023_BehaviourChanged.Descriptor, DIKE0064_CouldBeProven.Descriptor];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(OnCompilationStart);
    }

    private static void OnCompilationStart(CompilationStartAnalysisContext context)
    {
        if (KnownTypes.IfMachinesIn(context.Compilation) is not { } types)
        {
            return;
        }

        var engines = SharedEngines.Of(context.Compilation, context.Options, types);
        if (new ContractRecord(context.Compilation, types, context.Options, context.CancellationToken) is { Files.Length: > 0 } record)
        {
            context.RegisterSymbolAction(
                type => record.Hold((INamedTypeSymbol)type.Symbol, type.CancellationToken)?.ChangesOfBodies(engines.Across.With(type.CancellationToken)).ToList().ForEach(type.ReportDiagnostic), SymbolKind.NamedType);
        }

        if (context.Compilation.Defines(MarksCount))
        {
            ILookup<SyntaxTree, INamedTypeSymbol> machines = types.MachinesIn(context.Compilation.Assembly.GlobalNamespace).ByFile();
            context.RegisterSemanticModelAction(file => machines[file.SemanticModel.SyntaxTree]
                .SelectMany(machine => DIKE0064_CouldBeProven.Check(machine, file.SemanticModel.SyntaxTree, engines.Alone.With(file.CancellationToken))).ToList().ForEach(file.ReportDiagnostic));
        }
    }
}
