using System.Collections.Concurrent;
using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Libraries;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Catalogue;

/// <summary>What people have said with <c>[Deterministic]</c> and <c>[Nondeterministic]</c>. The word of a project that is read wins over the library's, and the innermost over those around it.</summary>
internal sealed class Declarations(Projects projects)
{
    private readonly ConcurrentDictionary<IAssemblySymbol, ILookup<string, CatalogueRow>> _ofAssemblies = new(SymbolEqualityComparer.Default);

    /// <summary>What an attribute says, with an empty id if it speaks of what it stands on; null for other attributes.</summary>
    public static CatalogueRow? RowOf(AttributeData attribute)
    {
        if (attribute.AttributeClass is not { Name: "DeterministicAttribute" or "NondeterministicAttribute" } type || SymbolNames.NameOf(type.ContainingNamespace) != "Dike")
        {
            return null;
        }

        return new CatalogueRow(
            Fault.Declared,
            type.Name == "DeterministicAttribute" ? Verdict.Allowed : Verdict.Error,
            attribute.ConstructorArguments.FirstOrDefault().Value as string ?? "",
            Condition.Always,
            SymbolNames.NamedArgument(attribute, "Reason", "move it into the reply delegate or an [Effect], or pass its result as an argument"));
    }

    public CatalogueRow? Find(ISymbol member) => FindOwn(member) ?? FindInherited(member);

    /// <summary>An override or implementation is as nondeterministic as its base. <c>[Deterministic]</c> vouches for one body only.</summary>
    private static CatalogueRow? FindInherited(ISymbol member)
    {
        if (member is not { ContainingType: { } type } || member.IsOfFramework())
        {
            return null;
        }

        CatalogueRow? nearest = DeclaredAttributes.OverriddenBy(member).Concat(DeclaredAttributes.ImplementedBy(member, type))
            .Where(above => !above.IsOfFramework()).SelectMany(DocumentationIds.Scopes)
            .SelectMany(scope => RowsOf(scope.GetAttributes())).FirstOrDefault();
        return nearest is { Verdict: Verdict.Error } ? nearest : null;
    }

    private CatalogueRow? FindOwn(ISymbol member)
    {
        if (member.IsOf(projects.Own))
        {
            return Find(member, member.ContainingAssembly, readsAttributes: true);
        }

        return projects.All.Where(project => !member.IsOf(project)).Select(project => Find(member, project.Assembly, readsAttributes: false)).FirstOrDefault(row => row is not null)
            ?? (member.IsOfFramework() ? null : Find(member, member.ContainingAssembly, readsAttributes: true) ?? RowsOf(member.ContainingAssembly)[""].FirstOrDefault());
    }

    private CatalogueRow? Find(ISymbol member, IAssemblySymbol speaker, bool readsAttributes)
    {
        ILookup<string, CatalogueRow> byId = RowsOf(speaker);
        foreach (ISymbol scope in DocumentationIds.Scopes(member))
        {
            CatalogueRow? row = (byId.Count > 0 ? DocumentationIds.Of(scope).SelectMany(id => byId[id]).FirstOrDefault() : null)
                ?? (readsAttributes && scope.GetAttributes() is { IsEmpty: false } attributes ? RowsOf(attributes).FirstOrDefault() : null);
            if (row is not null)
            {
                return row;
            }
        }

        return null;
    }

    private ILookup<string, CatalogueRow> RowsOf(IAssemblySymbol assembly) => _ofAssemblies.GetOrAdd(assembly, static key => RowsOf(key.GetAttributes()).ToLookup(row => row.DocumentationId));

    /// <summary>Of two that contradict each other, the careful one comes first.</summary>
    private static IEnumerable<CatalogueRow> RowsOf(ImmutableArray<AttributeData> attributes) => attributes.Select(RowOf).OfType<CatalogueRow>().OrderBy(row => row.Verdict);
}
