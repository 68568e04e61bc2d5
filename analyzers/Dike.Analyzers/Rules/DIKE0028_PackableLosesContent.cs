using Dike.Analyzers.Engine;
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
        "MemoryPack does not read back all of a type",
        "'{0}' would not be read back as it was written: {1}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A [MemoryPackable] type is read by MemoryPack's own code, which leaves out members that are not public or cannot be set, and gives every collection the default comparer.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(IEnumerable<TypePart> parts)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        return from part in parts
               where part.Shape.Form == TypeForm.Packable
               from met in PackableParts.Below(part.Shape.Type, part.Path, seen)
               from loss in LossesOf(met.Type, met.Path, part.IsState)
               select Diagnostic.Create(Descriptor, part.Location, loss.Path, loss.Why);
    }

    private static IEnumerable<(string Path, string Why)> LossesOf(ITypeSymbol type, string path, bool isState)
    {
        if (isState && PackableParts.IsOfBaseLibrary(type) && IsSortedByText(type))
        {
            return [(path, $"MemoryPack makes a {type.Name} with the comparer of the culture; use a list, or take [MemoryPackable] off the type that holds it")];
        }

        if (type.Is("System.Collections.Generic.OrderedDictionary`2"))
        {
            return [(path, "MemoryPack has no formatter for an OrderedDictionary, and throws; use a list, or take [MemoryPackable] off the type that holds it")];
        }

        // A struct without references is copied as it is.
        if (type is not INamedTypeSymbol { IsUnmanagedType: false } named || PackableShapes.Find(named) is not { Form: TypeForm.Packable })
        {
            return [];
        }

        // What a caller keeps to itself in an argument is its own business.
        var reader = new PackableReader(named);
        return from member in PackableParts.MembersOf(named)
               where IsContent(member) && (isState || PackableParts.IsWritten(member))
               let why = reader.Assigns(member) ? (isState ? LossOfComparer(member, named) : null) : LossOf(member, reader)
               where why is not null
               select ($"{path}.{member.Name}", why);
    }

    private static string? LossOf(ISymbol member, PackableReader reader) =>
        member is IEventSymbol ? "the subscribers of an event are not written; remove it, or mark it [field: Transient]"
        : reader.Rebuilds(member) || reader.IsConstant(member) ? null
        : PackableParts.IsWritten(member) ? "MemoryPack writes it, but has neither a setter nor a parameter of the constructor that it calls to read it into; give it one"
        : "MemoryPack leaves out what is not public; mark it [MemoryPackInclude] and let it be assigned, or mark it [Transient] if it is no content";

    private static string? LossOfComparer(ISymbol member, INamedTypeSymbol owner) =>
        PackableParts.TypeOf(member) is INamedTypeSymbol { Arity: > 0 } type && PackableParts.IsOfBaseLibrary(type) && !IsSortedByText(type)
        && (type.Name.Contains("Sorted") || type.Name.EndsWith("Set", StringComparison.Ordinal) || type.Name.EndsWith("Dictionary", StringComparison.Ordinal) || type.Name == "PriorityQueue")
        && ObjectMember.InitializerOf(member) is EqualsValueClauseSyntax { Value: var made }
        && made.ChildNodes().OfType<ArgumentListSyntax>().SelectMany(list => list.Arguments).Any(argument => IsComparer(argument.Expression, owner))
            ? $"MemoryPack makes it with the default comparer; take [MemoryPackable] off '{owner.Name}'"
            : null;

    /// <summary>By its looks, for no body is bound here. An empty new object would make no sense as the items to copy.</summary>
    private static bool IsComparer(ExpressionSyntax value, INamedTypeSymbol owner) => value switch
    {
        MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Default" or "Ordinal" } => false,
        ObjectCreationExpressionSyntax { ArgumentList.Arguments.Count: 0, Initializer: null } or MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Instance" } => true,
        IdentifierNameSyntax name when owner.GetMembers(name.Identifier.ValueText).FirstOrDefault() is { } known and (IFieldSymbol or IPropertySymbol) => PackableReader.IsComparer(PackableParts.TypeOf(known)),
        _ => value is not LambdaExpressionSyntax && value.DescendantTokens().Any(token => token.ValueText.EndsWith("Comparer", StringComparison.Ordinal)),
    };

    private static bool IsSortedByText(ITypeSymbol type) => type is INamedTypeSymbol { Arity: > 0 } sorted && type.Name.Contains("Sorted") && sorted.TypeArguments[0].SpecialType == SpecialType.System_String;

    /// <summary>Of another project a build sees neither private setters nor what assigns a field, so nothing is said of its members.</summary>
    private static bool IsContent(ISymbol member) => member switch
    {
        { IsStatic: true } or { DeclaringSyntaxReferences.IsEmpty: true } => false,
        _ when member.IsTransient() || SymbolNames.HasAttribute(member, PackableParts.Ignore) => false,
        IFieldSymbol field => field is { AssociatedSymbol: null, CanBeReferencedByName: true },
        IPropertySymbol property => property.ContainingType.GetMembers().OfType<IFieldSymbol>().Any(field => property.IsSame(field.AssociatedSymbol)),
        _ => member is IEventSymbol && HiddenFields.EventsOf(member.ContainingType).Any(member.IsSame) && !HiddenFields.IsTransient((IEventSymbol)member),
    };
}
