using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>Finds the fields of a class that its members do not stand for. A reference assembly has no private fields of classes left: there none is found.</summary>
internal static class HiddenFields
{
    public const string Backing = ">k__BackingField";

    /// <summary>What the first such field is called in the source; null if there is none.</summary>
    /// <param name="level">A type, or one of its base classes.</param>
    /// <param name="members">Those that it declares itself.</param>
    /// <param name="compilation">The machine's.</param>
    public static string? Find(INamedTypeSymbol level, List<ObjectMember> members, Compilation compilation)
    {
        INamedTypeSymbol whole = WholeTypes.Of(level, compilation);
        return whole.GetMembers().OfType<IFieldSymbol>()
            .Where(field => !field.IsStatic && !members.Exists(member => IsOf(field, member)))
            .Select(field => (Field: field, Name: WholeTypes.SourceNameOf(field)))
            .FirstOrDefault(hidden => !whole.GetMembers(hidden.Name).Append(hidden.Field).Any(IsNoContent)).Name;
    }

    /// <summary>The names of the transient properties of a type and its base classes, also of private ones, in ordinal order.</summary>
    public static IEnumerable<string> TransientsOf(INamedTypeSymbol? type, Compilation compilation) => type is not { SpecialType: SpecialType.None } ? []
        : WholeTypes.Of(type, compilation).GetMembers().OfType<IPropertySymbol>().Where(IsNoContent).Select(member => member.Name)
            .Concat(TransientsOf(type.BaseType, compilation)).OrderBy(name => name, StringComparer.Ordinal);

    /// <summary>
    /// The name of an automatic property that a type of another project declares with <c>[field: Transient]</c> alone; null if there is none. The compiler shows analyzers no such field,
    /// so they would take for state what is not.
    /// </summary>
    public static string? FindWithTransientField(INamedTypeSymbol level, Compilation compilation) => SymbolEqualityComparer.Default.Equals(level.ContainingAssembly, compilation.Assembly) ? null
        : WholeTypes.Of(level, compilation).GetMembers().OfType<IFieldSymbol>().Where(field => !field.IsStatic && field.Name.EndsWith(Backing, StringComparison.Ordinal) && IsNoContent(field)).Select(WholeTypes.SourceNameOf)
            .FirstOrDefault(name => level.GetMembers(name).Any(member => SymbolNames.IsSeenByBuilds(member, compilation.Assembly) && !IsNoContent(member)));

    /// <summary>The events of a type and its base classes that have a field.</summary>
    public static IEnumerable<IEventSymbol> EventsOf(INamedTypeSymbol? type) => type is null ? [] : type.GetMembers().OfType<IEventSymbol>().Where(HasField).Concat(EventsOf(type.BaseType));

    /// <summary>An event without accessors of its own keeps its subscribers in a field of the compiler's, which is not among the members.</summary>
    public static bool HasField(IEventSymbol candidate) =>
        candidate is { IsStatic: false, IsAbstract: false, IsPartialDefinition: false, AddMethod: { } add } && (add.IsImplicitlyDeclared || SymbolNames.HasAttribute(add, KnownNames.CompilerGenerated));

    /// <summary>Whether that field has the attribute; the compiler shows it in the source alone.</summary>
    public static bool IsTransient(IEventSymbol subscribed) => subscribed.DeclaringSyntaxReferences
        .SelectMany(reference => reference.GetSyntax().FirstAncestorOrSelf<EventFieldDeclarationSyntax>()?.AttributeLists ?? default).SelectMany(list => list.Attributes)
        .Any(attribute => attribute.Name.GetLastToken().ValueText is "Transient" or "TransientAttribute");

    /// <summary>
    /// The name of a compiled field, or of the one behind a compiled automatic property. A compiler of C# 11 or later has left its mark on the module; of any other the field must be seen, or this is null.
    /// </summary>
    public static string? CompiledFieldOf(ISymbol member, Compilation compilation) =>
        !member.DeclaringSyntaxReferences.IsEmpty ? null
        : !SymbolNames.HasAttribute(member.ContainingModule, KnownNames.RefSafetyRules)
            ? WholeTypes.Of(member.ContainingType, compilation).GetMembers().OfType<IFieldSymbol>().FirstOrDefault(field => field.Name == FieldNameOf(member))?.Name
        : FieldNameOf(member);

    /// <summary>All members, private ones too, of the levels of a type that stand in other projects. Null if some may be unseen, as in a reference assembly, or are no content.</summary>
    public static ISymbol[]? OfOtherProjects(INamedTypeSymbol? level, Compilation compilation)
    {
        if (level is not { SpecialType: SpecialType.None })
        {
            return [];
        }

        IEnumerable<ISymbol>? members = SymbolEqualityComparer.Default.Equals(level.ContainingAssembly, compilation.Assembly) ? []
            : WholeTypes.IsSeen(level) ? WholeTypes.Of(level, compilation).GetMembers()
            : null;
        return members?.Any(member => !member.IsStatic && IsNoContent(member)) == false && OfOtherProjects(level.BaseType, compilation) is { } above ? [.. members, .. above] : null;
    }

    /// <summary>Whether C# has made the field for the member. They may be symbols of different compilations.</summary>
    public static bool IsBehind(IFieldSymbol field, ISymbol member) =>
        field.ContainingType.Name == member.ContainingType.Name && field.Name == FieldNameOf(member);

    /// <summary>The member itself, or the field behind it as C#, Visual Basic and F# name it.</summary>
    private static bool IsOf(IFieldSymbol field, ObjectMember member) => field.Name == member.Name || field.Name == FieldNameOf(member.Symbol)
        || ((field.Name == "_" + member.Name || field.Name == member.Name + "@") && member.Symbol is IPropertySymbol && field.ContainingType.GetMembers(FieldNameOf(member.Symbol)).IsEmpty);

    private static string FieldNameOf(ISymbol member) => member is IFieldSymbol ? member.Name : "<" + member.Name + Backing;

    private static bool IsNoContent(ISymbol member) => member is IEventSymbol || SymbolNames.HasAttribute(member, KnownNames.TransientAttribute);
}
