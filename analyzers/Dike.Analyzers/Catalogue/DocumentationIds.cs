using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Catalogue;

/// <summary>The ids by which catalogue, attributes and options name code: those of XML documentation, and <c>M:Type.Name(*)</c> for all overloads.</summary>
internal static class DocumentationIds
{
    public const string AllOverloads = "(*)";

    public static bool IsWellFormed(string id) => id.Length > 2 && id[0] is 'N' or 'T' or 'M' or 'P' or 'F' or 'E' && id[1] == ':' && !id.Any(char.IsWhiteSpace);

    public static string WithoutSignature(string id)
    {
        string name = id.Split('(')[0];
        int arity = name.IndexOf("``", StringComparison.Ordinal);
        return arity < 0 ? name : name.Substring(0, arity);
    }

    /// <summary>The ids that name the symbol itself, the exact one first.</summary>
    public static string[] Of(ISymbol symbol) => symbol.OriginalDefinition.GetDocumentationCommentId() switch
    {
        null => [],
        var id when symbol is IMethodSymbol => [id, WithoutSignature(id) + AllOverloads],
        var id => [id],
    };

    /// <summary>The symbol and all that it is part of, from the inside out.</summary>
    public static IEnumerable<ISymbol> Scopes(ISymbol symbol)
    {
        for (ISymbol? scope = symbol; scope is not (null or INamespaceSymbol { IsGlobalNamespace: true }); scope = (scope as IMethodSymbol)?.AssociatedSymbol ?? scope.ContainingSymbol)
        {
            yield return scope;
        }
    }

    public static IEnumerable<ISymbol> Resolve(string id, Compilation compilation) => id.EndsWith(AllOverloads, StringComparison.Ordinal) && id.LastIndexOf('.') is > 2 and int dot
        ? DocumentationCommentId.GetSymbolsForDeclarationId("T" + id.Substring(1, dot - 1), compilation).OfType<ITypeSymbol>().SelectMany(type => type.GetMembers()).Where(member => Of(member).Contains(id))
        : DocumentationCommentId.GetSymbolsForDeclarationId(id, compilation);
}
