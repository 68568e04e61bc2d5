using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Parsing;

/// <summary>Finds the places in arguments that a client checks. Use it after the codecs have their names.</summary>
internal sealed class ArgumentChecks(CodecBook codecs, TypeClassifier types)
{
    private readonly Dictionary<ITypeSymbol, string?> _names = new(SymbolEqualityComparer.IncludeNullability);
    private readonly List<ArgumentCheckModel> _models = [];

    public EquatableArray<ArgumentCheckModel> Models => new(_models);

    /// <summary>The name of the check for the parts of a type; null if none of them can be refused.</summary>
    public string? Add(ITypeSymbol type)
    {
        type = type.WithNullableAnnotation(NullableAnnotation.NotAnnotated);
        if (_names.TryGetValue(type, out string? name))
        {
            return name;
        }

        name = CanRefuse(type, new(SymbolEqualityComparer.IncludeNullability)) ? $"FindFault{_names.Count}" : null;
        _names.Add(type, name);
        if (name is not null)
        {
            CheckedPlace[] places = [.. PartsOf(type).Select(part => part.Place with { Check = Add(part.Type) })];
            _models.Add(new(name, codecs.NameOf(type), new(places)));
        }

        return name;
    }

    /// <summary>The parts of a collection, tuple or nullable, with their annotations.</summary>
    public static IEnumerable<ITypeSymbol> ItemsOf(ITypeSymbol type, TypeShape shape) => type switch
    {
        _ when shape.Form is TypeForm.Object or TypeForm.Union or TypeForm.Converted || shape.Arguments.IsEmpty => [],
        IArrayTypeSymbol array => [array.ElementType],
        INamedTypeSymbol { IsTupleType: true } tuple => tuple.TupleElements.Select(element => element.Type),
        INamedTypeSymbol queue when shape.Form == TypeForm.PriorityQueue => queue.TypeArguments.Reverse(),
        _ => ((INamedTypeSymbol)type).TypeArguments,
    };

    private bool CanRefuse(ITypeSymbol type, HashSet<ITypeSymbol> seen) =>
        seen.Add(type) && PartsOf(type).Any(part => part.Place.RefusesNull || part.Place.RefusesSet || CanRefuse(part.Type, seen));

    /// <summary>A shape is shared by all annotations of its type, so the parts are taken from the type itself.</summary>
    private IEnumerable<(ITypeSymbol Type, CheckedPlace Place)> PartsOf(ITypeSymbol type)
    {
        TypeShape shape = types.Classify(type);
        if (type.ContainingAssembly?.Name == "Dike" || shape.Form == TypeForm.Packable)
        {
            return [];
        }

        IEnumerable<ITypeSymbol> items = ItemsOf(type, shape);
        IEnumerable<ITypeSymbol> subclasses = shape.Form == TypeForm.Union ? shape.Arguments : types.SubclassesOf(shape);
        return
        [
            .. subclasses.Where(subclass => SymbolNames.IsVisibleIn(types.Compilation, subclass))
                .Select(subclass => (subclass, new CheckedPlace(codecs.NameOf(subclass), "", -1, false, false, null))),
            .. items.Select((item, index) => (item, new CheckedPlace(codecs.NameOf(item), "", index, TypeNames.ExcludesNull(item), false, null))),
            .. (shape.Object?.Members ?? []).Select(member => PartOf((INamedTypeSymbol)type, member)),
        ];
    }

    private (ITypeSymbol, CheckedPlace) PartOf(INamedTypeSymbol owner, ObjectMember member)
    {
        ITypeSymbol type = AnnotatedTypeOf(owner, member);

        // A getter with a body may replace a stored null.
        bool takesNull = member.RunsCode || !TypeNames.ExcludesNull(type) || member.Symbol.GetAttributes()
            .Concat((member.Symbol as IPropertySymbol)?.SetMethod?.Parameters[0].GetAttributes() ?? [])
            .Concat((member.Symbol as IPropertySymbol)?.GetMethod?.GetReturnTypeAttributes() ?? [])
            .Any(attribute => attribute.AttributeClass?.Name is "AllowNullAttribute" or "MaybeNullAttribute");
        bool isCollection = SymbolNames.Is(type, "System.Collections.Generic.ICollection`1");
        return (type, new CheckedPlace(codecs.NameOf(type), TypeNames.Identifier(member.Name), 0, !takesNull, isCollection, null));
    }

    public static ITypeSymbol AnnotatedTypeOf(INamedTypeSymbol? level, ObjectMember member) => level switch
    {
        null => member.Type,
        _ when !SymbolEqualityComparer.Default.Equals(level, member.Level) => AnnotatedTypeOf(level.BaseType, member),
        { IsGenericType: false } => member.Type,
        _ => level.GetMembers(member.Symbol.Name).FirstOrDefault() switch
        {
            IPropertySymbol property => property.Type,
            IFieldSymbol field => field.Type,

            // The annotations of a private member of another assembly cannot be substituted.
            _ => member.Type.WithNullableAnnotation(NullableAnnotation.None),
        },
    };
}
