using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Order;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>Parameters and results travel, state is written to snapshots: each must be data that can be written and read back without loss.</summary>
internal static class DIKE0012_TypeNotSerializable
{
    public const string Id = "DIKE0012";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Type cannot be serialized",
        "{0} of '{1}' cannot be serialized: {2}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Parameters, results and state members are written as bytes and read back on other machines. Delegates, tasks, streams, services and types that hide their content cannot be. Mark what is no state with [Transient].",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine)
    {
        foreach (StateMember member in machine.State.Where(member => member.Problem is not null))
        {
            ISymbol declared = member.Field.Declared;
            string where = FaultPath.Of(member.Name, member.Field.Type, inState: true, machine.Types);
            string problem = HoldsReflection(member.Field.Type)
                ? "reflection objects are not data; if it is a cache, mark it [Transient] and rebuild it in OnRestored"
                : ServiceAdvice.AddTo(member.Problem!, member.Field.Type);
            ShapeEdit edit = HoldsData(member.Field.Type) ? ShapeEdit.None : ShapeEdit.MarkTransient;
            yield return Create(MachineLocation.Of(machine, declared), $"State member '{member.Name}'", machine.Type.Name, where, problem,
                ShapeFix.Of(edit, machine, declared));
        }

        IEnumerable<LevelField> unreplicated = machine.Fields.Except(machine.State.Select(member => member.Field));
        foreach (LevelField field in unreplicated.Where(field => StateCollectionRules.Is(field.Type)))
        {
            string problem = StateCollectionRules.Misplaced(field.Type);
            yield return Create(MachineLocation.Of(machine, field.Declared), $"Member '{field.Name}'", machine.Type.Name, "", problem);
        }

        foreach (SnapshotShape snapshot in machine.Snapshots.Where(snapshot => snapshot.Problem is not null))
        {
            string where = FaultPath.Of("snapshot", snapshot.Type, inState: true, machine.Types);
            yield return Create(MachineLocation.Of(machine), "The snapshot", machine.Type.Name, where, snapshot.Problem!);
        }

        foreach (IEventSymbol subscribers in MachineLevels.Of(machine.Type).SelectMany(level => level.GetMembers()).OfType<IEventSymbol>()
            .Where(member => machine.Snapshots.IsEmpty && HiddenFields.HasField(member)))
        {
            yield return Create(MachineLocation.Of(machine, subscribers), $"State member '{subscribers.Name}'", machine.Type.Name, subscribers.Name,
                "a C# event holds delegates, which are not data" + ServiceAdvice.Outbox);
        }

        foreach (HandlerShape handler in machine.Handlers)
        {
            if (handler.Problem == HandlerProblem.ResultType && handler.Result is { } result)
            {
                yield return Create(MachineLocation.Of(machine, handler.Method), "The result", handler.Method.Name, FaultPath.Of("result", result, inState: false, machine.Types), handler.Detail);
            }
            else if (handler.Problem == HandlerProblem.ParameterType)
            {
                yield return OfParameter(handler, machine);
            }
        }
    }

    /// <summary>To leave such a member out of the state would silence the error and lose what is in it.</summary>
    private static bool HoldsData(ITypeSymbol type) => SequenceTypes.IsCollection(type) || type.Name == "PriorityQueue"
        || (type.IsOfFramework() && Substitutes.For(type.Name) is not null);

    private static bool HoldsReflection(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => HoldsReflection(array.ElementType),
        INamedTypeSymbol { Arity: > 0 } generic => generic.TypeArguments.Any(HoldsReflection),
        _ => type.IsReferenceType && SymbolNames.NameOf(type.ContainingNamespace) == "System.Reflection",
    };

    private static Diagnostic OfParameter(HandlerShape handler, MachineShape machine)
    {
        IParameterSymbol? parameter = handler.WireParameters.FirstOrDefault(candidate => IsAtFault(candidate.Type, handler, machine));
        return parameter is null
            ? Create(MachineLocation.Of(machine, handler.Method), "A parameter", handler.Method.Name, "", handler.Detail)
            : Create(
                MachineLocation.Of(machine, parameter),
                $"Parameter '{parameter.Name}'",
                handler.Method.Name,
                FaultPath.Of(parameter.Name, parameter.Type, inState: false, machine.Types),
                handler.IsEffect && ServiceAdvice.For(parameter.Type).Length > 0
                    ? handler.Detail + "; if it is a service, take an EffectContext and get it from effect.Services"
                    : ServiceAdvice.AddTo(handler.Detail, parameter.Type));
    }

    private static Diagnostic Create(Location at, string what, string owner, string where, string problem, ImmutableDictionary<string, string?>? fix = null) =>
        Diagnostic.Create(Descriptor, at, fix, what, owner, where.Contains('.') ? $"{where}: {problem}" : problem);

    private static bool IsAtFault(ITypeSymbol type, HandlerShape handler, MachineShape machine) =>
        machine.Types.FindProblem(type, inState: false) == handler.Detail || handler.Detail.StartsWith(type.ToDisplayString(), StringComparison.Ordinal);
}
