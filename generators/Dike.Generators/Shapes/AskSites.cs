using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>Finds where <c>Ask&lt;T&gt;</c> is written on a <c>CommandContext</c>.</summary>
internal static class AskSites
{
    private const string Ask = "Ask";

    // An edit keeps the other files' trees, so only its own text is searched again.
    private static readonly ConditionalWeakTable<SyntaxTree, GenericNameSyntax[]> Names = new();

    public static bool MayBeIn(SyntaxTree tree) => Names.GetValue(tree, Search).Length > 0;

    /// <summary>A candidate counts too, because an argument may come from code that is not generated yet.</summary>
    public static IEnumerable<(GenericNameSyntax Name, INamedTypeSymbol Target)> In(SemanticModel model) =>
        from name in Names.GetValue(model.SyntaxTree, Search)
        let info = model.GetSymbolInfo(name)
        from method in (info.Symbol is { } bound ? [bound] : info.CandidateSymbols).OfType<IMethodSymbol>()
        where SymbolNames.Is(method.ContainingType, KnownNames.CommandContext)
        from target in method.TypeArguments.OfType<INamedTypeSymbol>()
        select (name, target);

    private static GenericNameSyntax[] Search(SyntaxTree tree) => tree.ToString().Contains(Ask)
        ? [.. tree.GetRoot().DescendantNodes().OfType<GenericNameSyntax>().Where(name => name.Identifier.ValueText == Ask)]
        : [];
}
