using Dike.Analyzers.Rules;
using Dike.Compatibility;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Contracts;

/// <summary>The names of the elements of tuples, for the contract files. Codecs know none, so two of one type could change places without a trace in any other line.</summary>
internal static class TupleNames
{
    public static IEnumerable<ContractLine> Of(MachineShape machine, ContractSheet contract) =>
        from place in PlacesOf(machine, contract)
        let tuples = place.Types.SelectMany(TuplesIn).ToList()
        where place.Line is not null && tuples.Exists(tuple => tuple.TupleElements.Any(element => element.IsExplicitlyNamedTupleElement))
        select ContractLine.OfTuples(place.Line!, tuples.Select(tuple => tuple.TupleElements.Select(element => element.Name)));

    /// <summary>A result stands first, because parameters are appended. Members are taken as they are declared: what a type argument names stands where that is given.</summary>
    private static IEnumerable<(ContractLine? Line, IEnumerable<ITypeSymbol?> Types)> PlacesOf(MachineShape machine, ContractSheet contract) =>
    [
        .. machine.Handlers.Select(handler => (contract.Find(LineKind.Command, handler.WireName), handler.WireParameters.Select(parameter => (ITypeSymbol?)parameter.Type).Prepend(handler.Result))),
        .. machine.ValidEvents.Select(declared => (contract.Find(LineKind.Command, declared.WireName), Only(declared.Type))),
        .. machine.State.Select(member => (contract.Find(LineKind.State, member.Name), Only(member.Field.Type))),
        .. machine.Snapshots.Select(snapshot => (contract.Find(LineKind.Snapshot, ""), Only(snapshot.Type))),
        .. from part in TypePart.AllOf(machine)
           where part.Shape.Converter is not null
           select (contract.Find(LineKind.Member, $"{ContractLines.NameOf(part.Shape.Type)}.{ConverterShape.Member}"), Only(part.Shape.Arguments[0])),
        .. from part in TypePart.AllOf(machine)
           from member in part.Shape.Object?.Members ?? []
           let declared = member.Symbol.OriginalDefinition
           select (contract.Find(LineKind.Member, $"{ContractLines.NameOf(part.Shape.Type)}.{member.Name}"), Only((declared as IPropertySymbol)?.Type ?? ((IFieldSymbol)declared).Type)),
    ];

    private static IEnumerable<ITypeSymbol?> Only(ITypeSymbol type) => [type];

    private static IEnumerable<INamedTypeSymbol> TuplesIn(ITypeSymbol? type) => type switch
    {
        IArrayTypeSymbol array => TuplesIn(array.ElementType),
        INamedTypeSymbol { IsTupleType: true } tuple => tuple.TupleElements.SelectMany(element => TuplesIn(element.Type)).Prepend(tuple),
        INamedTypeSymbol named => named.TypeArguments.SelectMany(TuplesIn),
        _ => [],
    };
}
