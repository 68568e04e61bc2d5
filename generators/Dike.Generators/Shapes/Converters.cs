using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>The converters that the attributes of a project name. A faulty one serves nothing.</summary>
internal sealed class Converters
{
    private readonly Compilation _compilation;
    private readonly Dictionary<ITypeSymbol, ConverterShape> _byValue = new(SymbolEqualityComparer.Default);
    private readonly List<(AttributeData Attribute, INamedTypeSymbol Converter, string Problem)> _faults = [];

    public Converters(Compilation compilation)
    {
        _compilation = compilation;
        foreach (AttributeData attribute in DeclaredAttributes.On(compilation.Assembly, KnownNames.SurrogateConverterAttribute))
        {
            if (attribute.ConstructorArguments.FirstOrDefault() is { Kind: TypedConstantKind.Type, Value: INamedTypeSymbol { TypeKind: not TypeKind.Error } named })
            {
                Add(attribute, named.IsUnboundGenericType ? named.OriginalDefinition : named);
            }
        }
    }

    public IEnumerable<ConverterShape> All => _byValue.Values;

    public IEnumerable<(AttributeData Attribute, INamedTypeSymbol Converter, string Problem)> Faults => _faults;

    /// <summary>One for this very type goes before one for all of a generic type.</summary>
    public ConverterShape? Find(INamedTypeSymbol type) =>
        _byValue.TryGetValue(type, out ConverterShape? found) || _byValue.TryGetValue(type.OriginalDefinition, out found) ? found.For(type) : null;

    private static bool IsSame(ISymbol one, ISymbol other) => SymbolEqualityComparer.Default.Equals(one, other);

    /// <summary>It cannot ask for less, or it would not compile.</summary>
    private static bool AsksForMore(ITypeParameterSymbol own, ITypeParameterSymbol other) => own.ConstraintTypes.Length > other.ConstraintTypes.Length
        || own.ConstraintTypes.Any(asked => !other.ConstraintTypes.Any(given => (given as ITypeParameterSymbol)?.Ordinal == (asked as ITypeParameterSymbol)?.Ordinal && (asked is ITypeParameterSymbol || given.MetadataName == asked.MetadataName)))
        || (own.HasValueTypeConstraint, own.HasReferenceTypeConstraint, own.HasUnmanagedTypeConstraint, own.HasConstructorConstraint)
            != (other.HasValueTypeConstraint, other.HasReferenceTypeConstraint, other.HasUnmanagedTypeConstraint, other.HasConstructorConstraint);

    private static bool HasParametersOf(INamedTypeSymbol converter, INamedTypeSymbol value) => converter.ContainingType?.IsGenericType != true && value.ContainingType?.IsGenericType != true
        && value.TypeArguments.SequenceEqual<ITypeSymbol>(converter.TypeParameters, SymbolEqualityComparer.Default) && !converter.TypeParameters.Zip(value.TypeParameters, AsksForMore).Contains(true);

    private void Add(AttributeData attribute, INamedTypeSymbol converter)
    {
        ConverterShape[] served = [.. ConverterShape.AllOf(converter)];
        string? problem = converter.TypeKind == TypeKind.Interface || converter.IsRefLikeType || served.Length == 0 ? "it is no class that implements ISurrogateConverter<TValue, TSurrogate>"
            : served.SelectMany(one => one.OwnMethods).Append<ISymbol>(converter).Any(part => !IsSame(part.ContainingAssembly, _compilation.Assembly))
                ? "its code is in another project, where it is not checked; write a converter here that calls it"
            : !IsVisible(converter) ? "generated code cannot name it; make it internal"
            : served.Select(one => FindProblem(one, served)).FirstOrDefault(found => found is not null);
        if (problem is null)
        {
            Array.ForEach(served, one => _byValue[one.Served] = one);
        }
        else
        {
            _faults.Add((attribute, converter, problem));
        }
    }

    private string? FindProblem(ConverterShape shape, ConverterShape[] beside) => shape.Value switch
    {
        INamedTypeSymbol value when TypeClassifier.HasCodec(value) => $"{value.ToDisplayString()} has a codec of its own; convert a type around it",
        { TypeKind: TypeKind.Delegate or TypeKind.Dynamic } value => $"{value.ToDisplayString()} is no data",
        IArrayTypeSymbol value => $"{value.ToDisplayString()} is an array; convert its items, or a type around it",
        var value when shape.IsOpen && !(value is INamedTypeSymbol named && HasParametersOf(shape.Class, named)) =>
            $"a generic converter must have just the type parameters and constraints of the type that it serves, here {value.ToDisplayString()}; or name it with its type arguments",
        var value when !IsVisible(shape.Role) => $"generated code cannot name {value.ToDisplayString()} or its surrogate; make both internal",
        var value when beside.Concat(All.Where(other => !IsSame(other.Class, shape.Class))).FirstOrDefault(other => !ReferenceEquals(other, shape) && IsSame(other.Served, shape.Served)) is { } other =>
            $"{value.ToDisplayString()} has another surrogate in {other.Class.Name}; keep one",
        _ => null,
    };

    private bool IsVisible(ITypeSymbol type) => type is not INamedTypeSymbol named || (SymbolNames.IsVisibleIn(_compilation, named) && !IsOfOneFile(named) && named.TypeArguments.All(IsVisible));

    private static bool IsOfOneFile(INamedTypeSymbol? type) => type is not null && (type.IsFileLocal || IsOfOneFile(type.ContainingType));
}
