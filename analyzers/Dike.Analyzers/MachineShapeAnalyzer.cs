using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers;

/// <summary>
/// Hosts the shape rules: says what the generator silently refuses. It reads the generator's own description of a machine, so a class without
/// a diagnostic here is one the generator serves, and each fault gets one diagnostic instead of a cascade of compiler errors.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class MachineShapeAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [
        DIKE0000_AnalyzerFailed.Descriptor,
        DIKE0110_ReplyCommandInvalid.Descriptor,
        DIKE0115_IndexInvalid.Descriptor,
        DIKE0116_UniqueInvalid.Descriptor,
        DIKE0127_PageAfterOperator.Descriptor,
        DIKE0010_MachineMustBePartial.Descriptor, DIKE0011_AsyncHandler.Descriptor, DIKE0012_TypeNotSerializable.Descriptor,
        DIKE0013_HandlerSignature.Descriptor, DIKE0014_MachineClass.Descriptor, DIKE0016_StaticState.Descriptor, DIKE0017_NestedComparer.Descriptor,
        DIKE0019_PrivateStateUnseen.Descriptor, DIKE0025_WireNameShared.Descriptor, DIKE0026_PackableNotCanonical.Descriptor, DIKE0027_PackableNotBounded.Descriptor,
        DIKE0028_PackableLosesContent.Descriptor, DIKE0068_HandlerWithoutMachine.Descriptor, DIKE0069_GeneratedCodeUnseen.Descriptor, DIKE0072_ConverterFaulty.Descriptor,
        DIKE0076_MigrationInvalid.Descriptor, DIKE0078_LazyTransactionCommands.Descriptor, DIKE0080_EffectInvalid.Descriptor,
        DIKE0083_EventInvalid.Descriptor, DIKE0085_AttributeIgnored.Descriptor, DIKE0165_ValidationBypassed.Descriptor,
        DIKE0134_WorkflowStateWritten.Descriptor, DIKE0135_ValidatorWrites.Descriptor,
        DIKE0140_ProcedureCallInvalid.Descriptor, DIKE0141_ProcedureContextEscapes.Descriptor, DIKE0142_ProcedureInTransaction.Descriptor,
        DIKE0143_RejectionCaught.Descriptor, DIKE0144_LookUpCutShort.Descriptor,
        DIKE0100_WorkflowInvalid.Descriptor, DIKE0101_ForeignAwait.Descriptor, DIKE0102_LifetimeInvalid.Descriptor,
        DIKE0103_CompensationSkipped.Descriptor, DIKE0104_RaceLoserGoesOn.Descriptor, DIKE0106_CancelSwallowed.Descriptor,
        DIKE0107_RefusalSwallowed.Descriptor,
    ];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, ReportStrayMigrations));
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, DIKE0085_AttributeIgnored.Register));
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, WorkflowRules.Register));
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, ProcedureRules.Register));
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, DIKE0142_ProcedureInTransaction.Register));
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, DIKE0078_LazyTransactionCommands.Register));
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, DIKE0127_PageAfterOperator.Register));
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, DIKE0110_ReplyCommandInvalid.Register));
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, start =>
        {
            if (KnownTypes.TryCreate(start.Compilation) is { } known && DIKE0068_HandlerWithoutMachine.Find(start.Compilation, known) is { Length: > 0 } stray)
            {
                start.RegisterSemanticModelAction(file => stray.Where(one => one.Locations[0].SourceTree == file.SemanticModel.SyntaxTree).Select(DIKE0068_HandlerWithoutMachine.Create).ToList().ForEach(file.ReportDiagnostic));
            }

            if (KnownTypes.IfMachinesIn(start.Compilation) is { } types)
            {
                var names = new Lazy<MachineNames>(() => new(types, start.Compilation));
                start.RegisterSymbolAction(symbol => OnType(symbol, types, names), SymbolKind.NamedType);
                var machines = new Lazy<IReadOnlyList<StateParts>>(() =>
                    [.. types.MachinesIn(start.Compilation.Assembly.GlobalNamespace).Select(type => new StateParts(MachineShape.Of(type, types.MachineAttribute(type)!, start.Compilation)))]);
                var states = new Lazy<ILookup<SyntaxTree, INamedTypeSymbol>>(() =>
                    StateTypes.Behind(types.MachinesIn(start.Compilation.Assembly.GlobalNamespace), type => type.IsOf(start.Compilation)).OfType<INamedTypeSymbol>().ByFile());
                start.RegisterSemanticModelAction(file => OnFile(file, types, states.Value, machines));
                start.RegisterSemanticModelAction(file => DIKE0072_ConverterFaulty.Check(types.Converters, file.SemanticModel.SyntaxTree).ToList().ForEach(file.ReportDiagnostic));
                if (DIKE0069_GeneratedCodeUnseen.MayApply(start.Compilation))
                {
                    start.RegisterCompilationEndAction(end => OnEnd(end, types, names));
                }
            }
        }));
    }

    private static void ReportStrayMigrations(CompilationStartAnalysisContext start)
    {
        if (KnownTypes.TryCreate(start.Compilation) is { } types
            && DIKE0076_MigrationInvalid.FindStray(start.Compilation, types) is { Length: > 0 } all)
        {
            start.RegisterSemanticModelAction(file =>
                all.Where(fault => fault.Location.SourceTree == file.SemanticModel.SyntaxTree).ToList().ForEach(file.ReportDiagnostic));
        }
    }

    /// <summary>To ask for operations has the compiler make them for a whole body, so it is done only beside the types of which a state is made.</summary>
    private static void OnFile(
        SemanticModelAnalysisContext context, KnownTypes types, ILookup<SyntaxTree, INamedTypeSymbol> states,
        Lazy<IReadOnlyList<StateParts>> machines)
    {
        (SemanticModel model, CancellationToken cancellation) = (context.SemanticModel, context.CancellationToken);
        foreach (Diagnostic undeclared in states.Contains(model.SyntaxTree) ? DIKE0083_EventInvalid.CheckCalls(model, types, cancellation) : [])
        {
            context.ReportDiagnostic(undeclared);
        }

        foreach (SyntaxNode node in states.Contains(model.SyntaxTree) ? model.SyntaxTree.GetRoot(cancellation).DescendantNodes().Where(DIKE0017_NestedComparer.MayMake) : [])
        {
            if (model.GetOperation(node, cancellation) is { } creation
                && DIKE0017_NestedComparer.Check(creation, model.GetEnclosingSymbol(node.SpanStart, cancellation)?.ContainingType, machines) is { } fault)
            {
                context.ReportDiagnostic(fault);
            }
        }
    }

    private static void OnType(SymbolAnalysisContext context, KnownTypes types, Lazy<MachineNames> names)
    {
        var type = (INamedTypeSymbol)context.Symbol;
        if (types.MachineAttribute(type) is not { } attribute)
        {
            return;
        }

        var machine = MachineShape.Of(type, attribute, context.Compilation);
        foreach (Diagnostic fault in Check(machine, names.Value))
        {
            context.ReportDiagnostic(fault);
        }
    }

    private static void OnEnd(CompilationAnalysisContext context, KnownTypes types, Lazy<MachineNames> names)
    {
        foreach (INamedTypeSymbol type in types.MachinesIn(context.Compilation.Assembly.GlobalNamespace))
        {
            var machine = MachineShape.Of(type, types.MachineAttribute(type)!, context.Compilation);
            if (DIKE0069_GeneratedCodeUnseen.Check(machine, context.Compilation, context.CancellationToken) is { } fault && Check(machine, names.Value).All(other => other.DefaultSeverity != DiagnosticSeverity.Error))
            {
                context.ReportDiagnostic(fault);
            }
        }
    }

    private static IEnumerable<Diagnostic> Check(MachineShape machine, MachineNames names)
    {
        IEnumerable<Diagnostic> ofClass = DIKE0014_MachineClass.Check(machine, names);
        List<TypePart> parts = TypePart.AllOf(machine);

        // Handlers of a static or generic class or of a struct may be faulty only because the class is.
        return machine.Type.IsStatic || machine.Problem == MachineProblem.Generic || machine.Type.TypeKind != TypeKind.Class
            ? ofClass
            : ofClass
                .Concat(DIKE0010_MachineMustBePartial.Check(machine))
                .Concat(DIKE0011_AsyncHandler.Check(machine))
                .Concat(DIKE0012_TypeNotSerializable.Check(machine))
                .Concat(DIKE0013_HandlerSignature.Check(machine))
                .Concat(DIKE0016_StaticState.Check(machine))
                .Concat(DIKE0019_PrivateStateUnseen.Check(parts))
                .Concat(DIKE0025_WireNameShared.Check(machine, names))
                .Concat(DIKE0026_PackableNotCanonical.Check(parts))
                .Concat(DIKE0027_PackableNotBounded.Check(machine))
                .Concat(DIKE0028_PackableLosesContent.Check(parts))
                .Concat(DIKE0102_LifetimeInvalid.Check(machine))
                .Concat(DIKE0115_IndexInvalid.Check(machine))
                .Concat(DIKE0116_UniqueInvalid.Check(machine))
                .Concat(DIKE0076_MigrationInvalid.Check(machine))
                .Concat(DIKE0080_EffectInvalid.Check(machine))
                .Concat(DIKE0083_EventInvalid.Check(machine))
                .Concat(DIKE0085_AttributeIgnored.Check(machine));
    }
}
