using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>MemoryPack reads back the public members that it can assign or pass to the constructor, with default comparers, and says nothing of the rest.</summary>
internal static class DIKE0028_PackableLosesContent
{
    public const string Id = "DIKE0028";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "MemoryPack does not restore all of a type of the state",
        "'{0}' would not come back from a snapshot or an undo as it was: {1}",
        RuleCategory.Shape,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "A [MemoryPackable] type is read by MemoryPack's own code, which leaves out members that are not public or cannot be set, and gives every collection the default comparer.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(IEnumerable<TypePart> parts)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        return from part in parts
               where part is { IsState: true, Shape.Form: TypeForm.Packable }
               from met in PackableParts.Below(part.Shape.Type, part.Path, seen)
               from loss in LossesOf(met.Type, met.Path)
               select Diagnostic.Create(Descriptor, part.Location, loss.Path, loss.Why);
    }

    private static IEnumerable<(string Path, string Why)> LossesOf(ITypeSymbol type, string path)
    {
        if (PackableParts.IsOfBaseLibrary(type) && IsSorted(type) && type is INamedTypeSymbol { Arity: > 0 } sorted && sorted.TypeArguments[0].SpecialType == SpecialType.System_String)
        {
            return [(path, $"MemoryPack makes a {type.Name} with the comparer of the culture; use a list, or take [MemoryPackable] off the type that holds it")];
        }

        // A struct without references is copied as it is.
        return type is INamedTypeSymbol { IsUnmanagedType: false } named && PackableShapes.Find(named) is { Form: TypeForm.Packable }
            ? from member in PackableParts.MembersOf(named)
              let why = LossOf(member, named)
              where why is not null
              select ($"{path}.{member.Name}", why)
            : [];
    }

    private static string? LossOf(ISymbol member, INamedTypeSymbol owner)
    {
        if (!IsStored(member) || SymbolNames.HasAttribute(member, KnownNames.TransientAttribute) || SymbolNames.HasAttribute(member, PackableParts.Ignore) || IsConstant(member))
        {
            return null;
        }

        if (!PackableParts.IsWritten(member))
        {
            return IsAssignedByAReader(member, owner) ? null : "MemoryPack leaves out what is not public; mark it [MemoryPackInclude], or [Transient] if it is no content";
        }

        if (member is IFieldSymbol { IsReadOnly: true } or IPropertySymbol { SetMethod: null } && !IsTaken(member, owner))
        {
            return "MemoryPack writes it, but has neither a setter nor a parameter of the constructor to read it into; give it one";
        }

        bool hasComparer = IsSorted(PackableParts.TypeOf(member)) && ObjectMember.InitializerOf(member) is { } initializer
            && initializer.DescendantNodes().OfType<ArgumentSyntax>().SelectMany(argument => argument.DescendantTokens()).Any(token => token.ValueText.EndsWith("Comparer", StringComparison.Ordinal));
        return hasComparer && ((INamedTypeSymbol)PackableParts.TypeOf(member)).TypeArguments[0].SpecialType != SpecialType.System_String
            ? $"MemoryPack makes it with the default comparer; take [MemoryPackable] off '{owner.Name}'"
            : null;
    }

    private static bool IsSorted(ITypeSymbol type) => type is INamedTypeSymbol { Arity: > 0 } && type.Name.Contains("Sorted");

    /// <summary>Of another project a build sees neither private setters nor what assigns a field, so nothing is said of its members.</summary>
    private static bool IsStored(ISymbol member) => member switch
    {
        { IsStatic: true } or { DeclaringSyntaxReferences.IsEmpty: true } => false,
        IFieldSymbol field => field is { AssociatedSymbol: null, CanBeReferencedByName: true },
        IPropertySymbol property => property.ContainingType.GetMembers().OfType<IFieldSymbol>().Any(field =>
            SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property) && !SymbolNames.HasAttribute(field, KnownNames.TransientAttribute)),
        _ => false,
    };

    /// <summary>A new object has it anyway.</summary>
    private static bool IsConstant(ISymbol member) => member is IFieldSymbol { IsReadOnly: true } or IPropertySymbol { SetMethod: null }
        && PackableParts.TypeOf(member) is { IsUnmanagedType: true } or { SpecialType: SpecialType.System_String } && ObjectMember.InitializerOf(member) is not null;

    private static bool IsTaken(ISymbol member, INamedTypeSymbol owner) =>
        owner.InstanceConstructors.SelectMany(constructor => constructor.Parameters).Any(parameter => string.Equals(parameter.Name, member.Name.TrimStart('_'), StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether it is named by code that a reader runs: a property that is written and has a setter, a constructor with parameters, or a callback.</summary>
    private static bool IsAssignedByAReader(ISymbol member, INamedTypeSymbol owner) => IsTaken(member, owner) || PackableParts.MembersOf(owner)
        .Where(other => other is IMethodSymbol { MethodKind: MethodKind.Constructor, Parameters.Length: > 0 } || SymbolNames.HasAttribute(other, "MemoryPack.MemoryPackOnDeserializedAttribute")
            || (other is IPropertySymbol { SetMethod: not null } && PackableParts.IsWritten(other)))
        .SelectMany(other => other.DeclaringSyntaxReferences).Select(reference => reference.GetSyntax())
        .Any(code => code is not TypeDeclarationSyntax && MemberComparers.Mentions(code, member.Name));
}
