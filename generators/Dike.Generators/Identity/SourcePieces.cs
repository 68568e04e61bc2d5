using System.Collections.Concurrent;
using Dike.Compatibility;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Identity;

/// <summary>One declaration in the project.</summary>
/// <param name="Hash">Of its tokens and what they bind to.</param>
/// <param name="Symbols">The types and members that it uses.</param>
/// <param name="Requests">The commands and effects that it schedules, sends, cancels or starts.</param>
/// <param name="HasUnboundNames">Whether it has other names that only generated code declares.</param>
/// <param name="Reads">Its reads of <c>context.Version</c>.</param>
internal sealed record SourcePiece(string Hash, ISymbol[] Symbols, Request[] Requests, bool HasUnboundNames, IOperation[] Reads);

/// <summary>Reads each declaration of a compilation once, for all machines and parts that reach it. Thread-safe.</summary>
internal sealed class SourcePieces(Compilation compilation, CancellationToken cancellation, INamedTypeSymbol? pinned = null)
{
    private readonly ConcurrentDictionary<SyntaxNode, SourcePiece> _pieces = [];
    private readonly Lazy<ISymbol?[]> _hooks = new(() => [.. FindHooks(compilation)]);

    /// <summary>Module initializers and interceptors, which run although no source calls them.</summary>
    public ISymbol?[] Hooks => _hooks.Value;

    /// <summary>Reads a declaration in place of a <see cref="PieceReader"/>.</summary>
    public Func<ISymbol, SyntaxNode, SourcePiece>? Reader { get; init; }

    public static bool IsPlatform(ISymbol symbol) => symbol.ContainingAssembly is not { } assembly
        || (assembly is not ISourceAssemblySymbol && CodePart.IsPlatform(assembly.Name, [.. assembly.Identity.PublicKeyToken]));

    public SourcePieces For(Compilation other) => new(other, cancellation);

    /// <summary>Reads without the names of a machine and of its workflow's methods.</summary>
    public SourcePieces ForWorkflowOf(INamedTypeSymbol machine) => new(compilation, cancellation, machine);

    public bool Declares(ISymbol symbol) => SymbolEqualityComparer.Default.Equals(symbol.ContainingAssembly, compilation.Assembly);

    /// <summary>All declarations of a type or member. Top-level statements are left out of <c>Program</c>, because no code can call them.</summary>
    public IEnumerable<SourcePiece> Of(ISymbol symbol)
    {
        ISymbol? body = (symbol as IMethodSymbol)?.PartialImplementationPart ?? (symbol as IPropertySymbol)?.PartialImplementationPart
            ?? (ISymbol?)(symbol as IEventSymbol)?.PartialImplementationPart;
        return from reference in symbol.DeclaringSyntaxReferences.Concat(body?.DeclaringSyntaxReferences ?? [])
               let node = reference.GetSyntax(cancellation)
               where node is not CompilationUnitSyntax && !symbol.IsImplicitlyDeclared && (symbol is ITypeSymbol || node is not TypeDeclarationSyntax)
               select Of(symbol, node);
    }

    public SourcePiece Of(ISymbol owner, SyntaxNode node) => _pieces.GetOrAdd(
        node,
        _ => Reader?.Invoke(owner, node) ?? new PieceReader(compilation.GetSemanticModel(node.SyntaxTree), node, cancellation, pinned).Read(owner));

    private static IEnumerable<ISymbol?> FindHooks(Compilation compilation) =>
        from tree in compilation.SyntaxTrees
        from method in tree.GetRoot()
            .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
            .OfType<MethodDeclarationSyntax>()
        from attribute in method.AttributeLists.SelectMany(list => list.Attributes)
        where attribute.Name.GetLastToken().ValueText.Replace("Attribute", "") is "ModuleInitializer" or "InterceptsLocation"
        select compilation.GetSemanticModel(tree).GetDeclaredSymbol(method);
}
