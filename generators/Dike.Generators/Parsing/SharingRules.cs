using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Parsing;

/// <summary>Decides whether one value of a type may be in two places of a state. Where it is not known whether it can change, copies are right in either case.</summary>
internal static class SharingRules
{
    /// <summary>The way to generate (<c>GenerateType</c>) in which MemoryPack keeps references.</summary>
    private const int CircularReference = 2;

    public static Sharing Of(TypeShape shape, TypeClassifier types) => shape.Form switch
    {
        TypeForm.RawArray or TypeForm.Memory or TypeForm.ReadOnlyList or TypeForm.Converted => Sharing.Copied,
        TypeForm.ListInterface or TypeForm.SetInterface or TypeForm.DictionaryInterface => Sharing.Copied,
        TypeForm.Grid => Sharing.Refused,
        TypeForm.Array => types.Classify(shape.Arguments[0]).Form is TypeForm.Scalar or TypeForm.Enum ? Sharing.Copied : Sharing.Refused,
        TypeForm.Object when shape.Type.IsReferenceType => shape.Object!.Members.Select(member => member.HasHiddenSetter ? Sharing.Refused : Of(member.Field ?? member.Symbol, types)).Append(Sharing.Free).Max(),
        TypeForm.Packable when shape.Type.IsReferenceType => OfPackable((INamedTypeSymbol)shape.Type, types),
        _ => CollectionForms.IsRefilled(shape.Form) ? Sharing.Refused : Sharing.Free,
    };

    /// <summary>Of a class in another assembly a private setter cannot be seen.</summary>
    private static Sharing Of(ISymbol member, TypeClassifier types) => member switch
    {
        IPropertySymbol when !types.HasSetter(member) => Sharing.Copied,
        IFieldSymbol { IsReadOnly: true } or IPropertySymbol { SetMethod.IsInitOnly: true } => Sharing.Free,
        _ => Sharing.Refused,
    };

    /// <summary>Nobody looks inside, so one that cannot change itself may still hold what can.</summary>
    private static Sharing OfPackable(INamedTypeSymbol type, TypeClassifier types)
    {
        if (SymbolNames.FindAttribute(type, KnownNames.MemoryPackable)!.ConstructorArguments.Any(argument => argument is { Type.Name: "GenerateType", Value: CircularReference }))
        {
            return Sharing.Free;
        }

        return MachineLevels.Of(type).SelectMany(level => level.GetMembers())
            .Where(member => member is IFieldSymbol or IPropertySymbol && member is { IsStatic: false, DeclaredAccessibility: Accessibility.Public })
            .Select(member => Of(member, types)).Append(Sharing.Copied).Max();
    }
}
