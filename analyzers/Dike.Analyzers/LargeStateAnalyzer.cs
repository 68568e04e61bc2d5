using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers;

/// <summary>Hosts the rules that help to choose a state collection.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class LargeStateAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
        [DIKE0000_AnalyzerFailed.Descriptor, DIKE0075_CouldBeStateCollection.Descriptor, DIKE0077_ByteOrderIsUsed.Descriptor];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, start => start.RegisterSymbolAction(OnType, SymbolKind.NamedType)));
    }

    private static void OnType(SymbolAnalysisContext context)
    {
        if (SymbolNames.FindAttribute(context.Symbol, KnownNames.StateMachineAttribute) is { } attribute
            && MachineShape.Of((INamedTypeSymbol)context.Symbol, attribute, context.Compilation) is { Problem: MachineProblem.None } machine)
        {
            Check(machine, context).ToList().ForEach(context.ReportDiagnostic);
        }
    }

    private static IEnumerable<Diagnostic> Check(MachineShape machine, SymbolAnalysisContext context)
    {
        if (!machine.HasStateCollections || KnownTypes.IfMachinesIn(context.Compilation) is not { } types)
        {
            return DIKE0075_CouldBeStateCollection.Suggest(machine);
        }

        DeterminismEngine engine = SharedEngines.Of(context.Compilation, context.Options, types).Alone.With(context.CancellationToken);
        var uses = new MemberUses(engine, machine.Type);
        return DIKE0075_CouldBeStateCollection.CheckRemaining(machine, uses).Concat(DIKE0077_ByteOrderIsUsed.Check(machine, uses, engine));
    }
}
