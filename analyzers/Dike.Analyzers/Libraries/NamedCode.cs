using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// Which assemblies some types of a project can get to. Code can use only what it names, or what the declaration of that names in turn; so the search collects identifiers, and goes on
/// into each type of the project that one of them may mean. Nothing is bound: in doubt it can.
/// </summary>
internal sealed class NamedCode
{
    /// <summary>In the place of the name of an extension operator.</summary>
    private const string Operator = "operator";

    /// <summary>The extensions that the language calls without anybody naming them.</summary>
    private static readonly string[] Implied =
    [
        Operator, "Add", "Deconstruct", "GetEnumerator", "GetAsyncEnumerator", "GetAwaiter", "GetPinnableReference", "Count", "Length", "Slice",
        "Cast", "Where", "Select", "SelectMany", "Join", "GroupJoin", "GroupBy", "OrderBy", "OrderByDescending", "ThenBy", "ThenByDescending",
    ];

    private readonly HashSet<string> _names = [.. Implied];
    private readonly Stack<string> _open = new(Implied);
    private readonly HashSet<SyntaxNode> _read = [];

    /// <param name="project">The project.</param>
    /// <param name="isStart">Whether the search begins at one of its types.</param>
    public NamedCode(Compilation project, Func<INamedTypeSymbol, bool> isStart)
    {
        INamedTypeSymbol[] types = [.. project.Assembly.GlobalNamespace.AllTypes()];
        ILookup<string, INamedTypeSymbol> meant = types.SelectMany(type => NamesFor(type).Concat(RolesOf(type)), (type, name) => (type, name)).ToLookup(pair => pair.name, pair => pair.type);
        HashSet<string> shared = [.. types.SelectMany(type => type.GetMembers()).Where(IsShared).Select(member => member.Name)];
        CompilationUnitSyntax[] files = [.. project.SyntaxTrees.Select(tree => tree.GetCompilationUnitRoot())];
        var users = new Lazy<ILookup<string, CompilationUnitSyntax>>(() => files
            .SelectMany(file => file.DescendantTokens().Select(token => token.ValueText).Where(shared.Contains), (file, name) => (file, name)).ToLookup(use => use.name, use => use.file));
        foreach (CompilationUnitSyntax file in files)
        {
            Read([.. file.AttributeLists, .. file.Usings.Where(directive => directive.GlobalKeyword.IsKind(SyntaxKind.GlobalKeyword))]);
        }

        Read(types.Where(isStart).SelectMany(CodeOf));
        while (_open.Count > 0)
        {
            string name = _open.Pop();
            Read(meant[name].SelectMany(CodeOf).Concat(shared.Contains(name) ? users.Value[name] : []));
        }
    }

    /// <summary>Whether a type of it is named, and each part of that type's namespace.</summary>
    public bool LeadsTo(IAssemblySymbol assembly) => LeadsTo(assembly.GlobalNamespace);

    private static IEnumerable<string> NamesFor(INamedTypeSymbol type) => (
        from member in type.IsStatic ? type.GetMembers() : []
        from extension in member is INamedTypeSymbol { IsExtension: true } block ? block.GetMembers() : member is IMethodSymbol { IsExtensionMethod: true } ? [member] : []
        select extension.Name.StartsWith("op_", StringComparison.Ordinal) ? Operator : extension.Name).Append(type.Name);

    /// <summary>Whoever names a static object may hand it to code that changes it, which <see cref="StaticChanges"/> looks for.</summary>
    private static bool IsShared(ISymbol member) =>
        member is { IsStatic: true, DeclaredAccessibility: not Accessibility.Private } and (IFieldSymbol or IPropertySymbol) && member.IsStored() && Mutability.CanChange(member.TypeOfValue());

    /// <summary>A virtual call is followed into heirs that nobody names.</summary>
    private static IEnumerable<string> RolesOf(INamedTypeSymbol type) => type.BaseType.Levels().Concat(type.AllInterfaces).Where(role => !role.IsOfFramework()).Select(role => role.Name);

    /// <summary>With all that it sees without naming it: the types around it, its namespace and the using directives.</summary>
    private static IEnumerable<SyntaxNode> CodeOf(INamedTypeSymbol type) => type.ContainingType is { } outer ? CodeOf(outer) :
        from part in type.DeclaringSyntaxReferences.Select(reference => reference.GetSyntax())
        from code in part.Ancestors().SelectMany(scope => scope is BaseNamespaceDeclarationSyntax space ? space.Usings.Append<SyntaxNode>(space.Name) : ((CompilationUnitSyntax)scope).Usings).Append(part)
        select code;

    private bool LeadsTo(INamespaceSymbol space) =>
        space.GetTypeMembers().SelectMany(NamesFor).Any(_names.Contains) || space.GetNamespaceMembers().Any(inner => _names.Contains(inner.Name) && LeadsTo(inner));

    private void Read(IEnumerable<SyntaxNode> code)
    {
        foreach (SyntaxToken token in code.Where(_read.Add).SelectMany(node => node.DescendantTokens()))
        {
            if (token.IsKind(SyntaxKind.IdentifierToken) && _names.Add(token.ValueText))
            {
                _open.Push(token.ValueText);
            }
        }
    }
}
