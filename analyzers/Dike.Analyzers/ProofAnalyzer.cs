using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Proofs;
using Dike.Analyzers.Rules;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers;

/// <summary>Says why <see cref="ProofGenerator"/> has no proof of a command. An analyzer of its own, so that the compiler does not run it while its rule is off.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ProofAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [DIKE0061_StateExported.Descriptor];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            if (KnownTypes.IfMachinesIn(start.Compilation) is { } types)
            {
                var engine = new DeterminismEngine(start.Compilation, types);
                ILookup<SyntaxTree, INamedTypeSymbol> machines = types.MachinesIn(start.Compilation.Assembly.GlobalNamespace).ByFile();
                start.RegisterSemanticModelAction(file => machines[file.SemanticModel.SyntaxTree]
                    .SelectMany(machine => Check(machine, engine.With(file.CancellationToken)))
                    .Where(said => said.Location.SourceTree == file.SemanticModel.SyntaxTree).ToList().ForEach(file.ReportDiagnostic));
            }
        });
    }

    /// <summary>A command of a base class is reported at the machine, for it may be proven in another one.</summary>
    private static IEnumerable<Diagnostic> Check(INamedTypeSymbol machine, DeterminismEngine engine) =>
        from proof in CommandProofs.Of(MachineShape.Of(machine, engine.Types.MachineAttribute(machine)!, engine.Compilation), engine)
        where proof.Flaw is not null
        let places = proof.Flaw!.Steps.Select(step => step.Site?.GetLocation()).OfType<Location>().ToArray()
        let own = proof.Method.ContainingType.IsSame(machine) ? proof.Method.Definition() : machine
        let isInBody = places.Length > 0 && own is IMethodSymbol && own.DeclaringSyntaxReferences.Any(body => body.SyntaxTree == places[0].SourceTree && body.Span.Contains(places[0].SourceSpan))
        select Diagnostic.Create(
            DIKE0061_StateExported.Descriptor,
            isInBody ? places[0] : own.Locations[0],
            places.Skip(isInBody ? 1 : 0),
            proof.Method.Name,
            new PathWording(machine).PathOf(proof.Flaw!.Steps.Prepend(new Step(proof.Method, null))),
            proof.Flaw.Advice);
}
