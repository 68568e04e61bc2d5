using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>
/// A build sees another project through its reference assembly, which has no private fields of classes. Where it has them they are refused; here they can only be suspected, from a
/// way by which something gets into an object and need not end up in a member.
/// </summary>
internal static class DIKE0019_PrivateStateUnseen
{
    public const string Id = "DIKE0019";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Class of another assembly may have private state",
        "'{0}' in '{1}' may have private state, which would be lost: it has {2}, and its reference assembly shows no private fields; set CompileUsingReferenceAssemblies to false in this project to have them checked",
        RuleCategory.Shape,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "A class is written by its public fields and automatic properties. Whether one of another project has more cannot be seen in its reference assembly.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    private static readonly HashSet<string> Reading = new(StringComparer.Ordinal) { "ToString", "Equals", "GetHashCode", "CompareTo", "Deconstruct", "PrintMembers", "Clone", "<Clone>$" };

    private static readonly string[] Unchanging = ["IEnumerable", "IReadOnly", "ReadOnly", "IImmutable", "Immutable", "Frozen", "Uri", "Version"];

    public static IEnumerable<Diagnostic> Check(IEnumerable<TypePart> parts) =>
        from part in parts
        where part.Shape is { Object: not null, Type.IsReferenceType: true }
        let way = UnseenLevelsOf((INamedTypeSymbol)part.Shape.Type).SelectMany(level => level.GetMembers()).Select(member => WayIn(member, part.Shape.Object!)).FirstOrDefault(found => found is not null)
        where way is not null
        select Diagnostic.Create(Descriptor, part.Location, part.Shape.Type.Name, part.Path, way);

    private static IEnumerable<INamedTypeSymbol> UnseenLevelsOf(INamedTypeSymbol type)
    {
        for (INamedTypeSymbol? level = type; level is { SpecialType: SpecialType.None }; level = level.BaseType)
        {
            if (!WholeTypes.IsSeen(level))
            {
                yield return level;
            }
        }
    }

    private static string? WayIn(ISymbol member, ObjectShape shape) => member switch
    {
        { IsAbstract: true } => null,
        _ when SymbolNames.HasAttribute(member, KnownNames.TransientAttribute) || SymbolNames.HasAttribute(member, KnownNames.CompilerGenerated) => null,
        IMethodSymbol { MethodKind: MethodKind.Constructor } constructor =>
            constructor.Parameters.FirstOrDefault(parameter => !IsOwn(parameter.Type, member) && !IsMember(parameter, shape)) is { } stray ? $"a constructor whose parameter '{stray.Name}' is no member" : null,
        IMethodSymbol { AssociatedSymbol: null } method when !Reading.Contains(method.Name) && MayStore(method) => $"the method '{method.Name}'",
        IPropertySymbol { IsStatic: false, Name: not KnownNames.EqualityContract } property when !IsMember(property, shape) && (property.SetMethod is not null || CanChange(property.Type)) =>
            $"the property '{property.Name}' with accessors of its own",
        _ => null,
    };

    /// <summary>To declare a record is to say that it is data: what its methods return is taken for computed.</summary>
    private static bool MayStore(IMethodSymbol method) =>
        method.ContainingType.IsRecord ? method is { IsStatic: false, ReturnsVoid: true } : !method.IsStatic || IsOwn(method.ReturnType, method);

    private static bool CanChange(ITypeSymbol type) =>
        type is { IsReferenceType: true, IsRecord: false, SpecialType: not SpecialType.System_String } && !Array.Exists(Unchanging, start => type.Name.StartsWith(start, StringComparison.Ordinal));

    private static bool IsOwn(ITypeSymbol type, ISymbol member) => SymbolEqualityComparer.Default.Equals(type, member.ContainingType);

    private static bool IsMember(ISymbol named, ObjectShape shape) => shape.Members.Any(member => string.Equals(member.Name, named.Name, StringComparison.OrdinalIgnoreCase));
}
