using System.Collections.Concurrent;
using Dike.Analyzers.Libraries;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Catalogue;

/// <summary>
/// Answers for one compilation what is said of a member: by an attribute, which wins, or by the catalogue. Members of the projects themselves are never in the catalogue;
/// the engine reads their bodies instead.
/// </summary>
internal sealed class SymbolCatalogue(Projects projects)
{
    private readonly Declarations _declarations = new(projects);
    private readonly ConcurrentDictionary<ISymbol, CatalogueRow?> _rows = new(SymbolEqualityComparer.Default);

    /// <summary>The row that covers a use of <paramref name="member"/>, or null. A row of the member wins over a row of its type.</summary>
    /// <param name="member">A method, constructor, property, field or event.</param>
    /// <param name="receiver">The static type of the instance it is used on: a FileStream's inherited members count as its own.</param>
    public CatalogueRow? Find(ISymbol member, ITypeSymbol? receiver = null)
    {
        ISymbol definition = member.OriginalDefinition;
        CatalogueRow? row = _rows.TryGetValue(definition, out CatalogueRow? known) ? known : _rows[definition] = _declarations.Find(definition) ?? OfMember(definition);
        return row ?? (member.ContainingType is { SpecialType: not SpecialType.System_Object } ? ForMembersOf(receiver) : null);
    }

    /// <summary>The row of a type, or of the nearest one that it derives from.</summary>
    public CatalogueRow? OfType(ITypeSymbol? type)
    {
        if (type?.OriginalDefinition is not INamedTypeSymbol { SpecialType: SpecialType.None } definition || projects.Have(definition))
        {
            return null;
        }

        return _rows.TryGetValue(definition, out CatalogueRow? known) ? known : _rows[definition] = CatalogueText.RowOf(definition) ?? OfType(definition.BaseType);
    }

    private CatalogueRow? OfMember(ISymbol member)
    {
        if (member.ContainingType is null || projects.Have(member))
        {
            return null;
        }

        return CatalogueText.RowOf(member)
            ?? (Overridden(member) is { ContainingType.SpecialType: SpecialType.None } overridden ? OfMember(overridden) : null)
            ?? (member is IFieldSymbol { IsConst: true } ? null : ForMembersOf(member.ContainingType));
    }

    private CatalogueRow? ForMembersOf(ITypeSymbol? type) => OfType(type) is { Condition: < Condition.Language, Verdict: not Verdict.Allowed } row ? row : null;

    private static ISymbol? Overridden(ISymbol symbol) => (ISymbol?)(symbol as IMethodSymbol)?.OverriddenMethod ?? (symbol as IPropertySymbol)?.OverriddenProperty;
}
