using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Benchmarks.Analysis;

/// <summary>The control: has the compiler make the operations of each body, and does nothing with them. No analyzer that reads all bodies can cost less.</summary>
#pragma warning disable RS1036, RS1038, RS1041, RS2008 // Only the benchmark's own compiler loads it, and it is never released.
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class FloorAnalyzer : DiagnosticAnalyzer
{
    public const string Id = "FLOOR";

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [new(Id, "Has run", "Has run", "Benchmark", DiagnosticSeverity.Warning, isEnabledByDefault: true)];

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterOperationBlockAction(body =>
        {
            if (body.OwningSymbol.Name == "Do0")
            {
                body.ReportDiagnostic(Diagnostic.Create(SupportedDiagnostics[0], body.OwningSymbol.Locations[0]));
            }
        });
    }
}
#pragma warning restore RS1036, RS1038, RS1041, RS2008
