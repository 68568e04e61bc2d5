using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>What a machine exports and imports itself, instead of its fields.</summary>
/// <param name="Type">The type of the snapshot.</param>
/// <param name="Problem">Why it is not serializable; null if it is.</param>
internal sealed record SnapshotShape(ITypeSymbol Type, string? Problem)
{
    /// <summary>One for each <c>ISnapshotState</c> that the class implements, itself or through other interfaces, in ordinal order. More than one is a fault.</summary>
    public static ImmutableArray<SnapshotShape> Find(INamedTypeSymbol machine, TypeClassifier types) =>
    [
        .. InterfacesOf(machine).Select(implemented => implemented.TypeArguments[0])
            .Select(type => new SnapshotShape(type, types.FindProblem(type, inState: true)))
            .OrderBy(shape => shape.Type.ToDisplayString(), StringComparer.Ordinal),
    ];

    /// <summary>The methods of the class that export and import, implemented explicitly or not.</summary>
    public static IEnumerable<IMethodSymbol> MethodsOf(INamedTypeSymbol machine) =>
        InterfacesOf(machine).SelectMany(implemented => implemented.GetMembers()).Select(machine.FindImplementationForInterfaceMember).OfType<IMethodSymbol>();

    /// <summary>The type whose members are the machine's exported state: that of its snapshot, or its own.</summary>
    public static ITypeSymbol ExportedBy(INamedTypeSymbol machine) => InterfacesOf(machine).FirstOrDefault()?.TypeArguments[0] ?? machine;

    private static IEnumerable<INamedTypeSymbol> InterfacesOf(INamedTypeSymbol machine) =>
        machine.AllInterfaces.Where(candidate => SymbolNames.Is(candidate, KnownNames.SnapshotStateOfT)).Distinct<INamedTypeSymbol>(SymbolEqualityComparer.Default);
}
