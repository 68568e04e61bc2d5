using System.Collections.Immutable;
using Dike.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers;

/// <summary>Hosts the rules for calls of <c>MapDike</c>, whose machine is often in another project.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class HttpAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
        [DIKE0000_AnalyzerFailed.Descriptor, DIKE0125_PrivateMemberIsServed.Descriptor];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, start =>
        {
            if (start.Compilation.GetTypeByMetadataName("Dike.DikeApiBuilder") is not null)
            {
                start.RegisterOperationAction(OnCall, OperationKind.Invocation);
            }
        }));
    }

    private static void OnCall(OperationAnalysisContext context)
    {
        var call = (IInvocationOperation)context.Operation;
        if (call.TargetMethod is { Name: "MapDike", ContainingType.Name: "DikeApiExtensions", TypeArguments.Length: 1 }
            && call.TargetMethod.TypeArguments[0] is INamedTypeSymbol machine)
        {
            DIKE0125_PrivateMemberIsServed.Check(call, machine, context.Compilation).ToList().ForEach(context.ReportDiagnostic);
        }
    }
}
