using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>One type that a converter of the project serves.</summary>
/// <param name="Class">The class; of a generic one that serves all of a generic type, its definition.</param>
/// <param name="Role">The <c>ISurrogateConverter</c> that it implements for that type.</param>
internal sealed record ConverterShape(INamedTypeSymbol Class, INamedTypeSymbol Role)
{
    /// <summary>What the contract calls the one member that a converted type has.</summary>
    public const string Member = "Surrogate";

    public ITypeSymbol Value => Role.TypeArguments[0];

    public ITypeSymbol Surrogate => Role.TypeArguments[1];

    public bool IsOpen => Class is { IsGenericType: true, IsDefinition: true };

    /// <summary>The type by which it is looked up.</summary>
    public ITypeSymbol Served => IsOpen ? Value.OriginalDefinition : Value;

    /// <summary>Those of the converter and its base classes.</summary>
    public IEnumerable<IMethodSymbol> OwnMethods =>
        Role.GetMembers().Select(Class.FindImplementationForInterfaceMember).OfType<IMethodSymbol>().Where(method => !SymbolNames.Is(method.ContainingType, KnownNames.SurrogateConverterOfT));

    /// <summary>What runs for a value, as far as the project has written it: without an <c>AreEqual</c> also the value's <c>Equals</c>.</summary>
    public IEnumerable<IMethodSymbol> Methods => OwnMethods.Concat(
        from level in Value is INamedTypeSymbol named && OwnMethods.Count() < Role.GetMembers().Length ? MachineLevels.Of(named) : []
        where SymbolEqualityComparer.Default.Equals(level.ContainingAssembly, Class.ContainingAssembly)
        from method in level.GetMembers().OfType<IMethodSymbol>()
        where method is { IsStatic: false, IsImplicitlyDeclared: false, IsAbstract: false, Parameters.Length: 1 } && method.Name.Split('.').Last() == nameof(Equals)
            && (method.IsOverride || SymbolEqualityComparer.Default.Equals(method.Parameters[0].Type, level))
        select method);

    public static IEnumerable<ConverterShape> AllOf(INamedTypeSymbol converter) =>
        converter.AllInterfaces.Where(role => SymbolNames.Is(role, KnownNames.SurrogateConverterOfT)).Select(role => new ConverterShape(converter, role));

    /// <summary>The same with the type arguments of one type that it serves.</summary>
    public ConverterShape For(INamedTypeSymbol value) =>
        IsOpen ? AllOf(Class.Construct([.. value.TypeArguments])).First(closed => SymbolEqualityComparer.Default.Equals(closed.Value.OriginalDefinition, Served)) : this;
}
