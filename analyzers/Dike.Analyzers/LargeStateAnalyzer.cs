using System.Collections.Immutable;
using Dike.Analyzers.Rules;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers;

/// <summary>Suggests state collections. It reports only an info, so editors run it and builds do not.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class LargeStateAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [DIKE0075_CouldBeStateCollection.Descriptor];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterSymbolAction(OnType, SymbolKind.NamedType);
    }

    private static void OnType(SymbolAnalysisContext context)
    {
        if (SymbolNames.FindAttribute(context.Symbol, KnownNames.StateMachineAttribute) is { } attribute)
        {
            var machine = MachineShape.Of((INamedTypeSymbol)context.Symbol, attribute, context.Compilation);
            DIKE0075_CouldBeStateCollection.Check(machine).ToList().ForEach(context.ReportDiagnostic);
        }
    }
}
