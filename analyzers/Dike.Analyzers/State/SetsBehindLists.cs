using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>
/// Finds a set in a member of a state or an argument whose codec reads a list or an array. The codec cannot keep the set instead:
/// logged commands have run on the list, and must keep their results.
/// </summary>
internal static class SetsBehindLists
{
    /// <summary>In the code of a machine, or of a type of a state or an argument.</summary>
    public static IEnumerable<Diagnostic> Check(ITypeSymbol type, DeterminismEngine engine) =>
        Find(type, engine).Select(found => Report(found.Set.Syntax.GetLocation(), found.Set, found.Member));

    /// <summary>The types of other projects are reported where the machine uses them.</summary>
    public static IEnumerable<Diagnostic> OfOtherProjects(MachineShape machine, DeterminismEngine engine) =>
        from part in TypePart.AllOf(machine)
        from level in part.Shape.Type.OriginalDefinition.Levels()
        where !level.IsOf(engine.Compilation) && engine.Reads(level)
        from found in Find(level.OriginalDefinition, engine)
        select Report(part.Location, found.Set, found.Member);

    private static IEnumerable<(IOperation Set, ISymbol Member)> Find(ITypeSymbol type, DeterminismEngine engine) =>
        from code in HoldsSequence(type, engine) ? type.GetMembers() : []
        where code is not INamedTypeSymbol
        from conversion in engine.BodyOf(code).SelectMany(body => body.Descendants()).OfType<IConversionOperation>()
        where IsSequence(conversion.Type) && conversion.Operand.Type is { } set && set.AllInterfaces.Prepend(set).Any(face => face.Name == "ISet")
        let member = HolderOf(conversion)?.OriginalDefinition
        where member is { IsStatic: false } && member.IsStored() && !member.IsTransient() && IsLost(conversion, member, engine)
        group (conversion.Operand, member) by conversion.Syntax into same
        select same.First();

    private static bool IsSequence(ITypeSymbol? type) => type?.Name == "ICollection" || Views.IsSequence(type);

    /// <summary>Other types need not be bound.</summary>
    private static bool HoldsSequence(ITypeSymbol type, DeterminismEngine engine) =>
        StateTypes.Behind([type], engine.Reads).SelectMany(part => part.GetMembers()).Any(member => IsSequence(StateTypes.StoredIn(member)));

    /// <summary>A read-only interface cannot add duplicates, so only a set that the member starts with shows that the code expects one.</summary>
    private static bool IsLost(IConversionOperation set, ISymbol member, DeterminismEngine engine)
    {
        bool isState = engine.States.IsExported(member.ContainingType);
        bool isInitializer = set.Parent is ISymbolInitializerOperation;
        if (!isState && !engine.States.IsInArguments(member.ContainingType))
        {
            return false;
        }

        // In the state, DIKE0012 reports an initializer of an ICollection, and HiddenCollections a comparer.
        return Views.IsSequence(set.Type)
            ? (isInitializer || set.Root() is IConstructorBodyOperation) && set.Operand is IObjectCreationOperation made
                && !(isState && made.Given("IEqualityComparer", "IComparer") is not null)
            : !(isState && isInitializer && set.Operand is IObjectCreationOperation);
    }

    private static ISymbol? HolderOf(IOperation value) => value.Parent switch
    {
        IConversionOperation or IConditionalOperation or ICoalesceOperation or ISwitchExpressionArmOperation or ISwitchExpressionOperation =>
            HolderOf(value.Parent),
        IFieldInitializerOperation initializer => initializer.InitializedFields[0],
        IPropertyInitializerOperation initializer => initializer.InitializedProperties[0],
        IAssignmentOperation { Target: IMemberReferenceOperation target } => target.Member,
        IArgumentOperation { Parent: IObjectCreationOperation { Type: { IsRecord: true } record }, Parameter: { } parameter } =>
            record.GetMembers(parameter.Name).FirstOrDefault(),
        _ => null,
    };

    /// <summary>Nothing can be added through a read-only interface, so its array may serve as well as the set.</summary>
    private static Diagnostic Report(Location place, IOperation set, ISymbol member) => Diagnostic.Create(
        DIKE0073_DerivedCollectionIsStored.Descriptor,
        place,
        Views.IsSequence(member.TypeOfValue()) ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error,
        additionalLocations: null,
        properties: null,
        $"{member.ContainingType.Name}.{member.Name}",
        "in a restored state or an argument the set becomes "
            + (Views.IsSequence(member.TypeOfValue()) ? "an array" : "a List, which takes duplicates"),
        "declare it as " + set.Type!.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat));
}
