using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Generators.Edits;

/// <summary>Which names a file declares and which it uses, from its syntax alone. Lives as long as that does.</summary>
internal sealed class FileOutline
{
    private const string Suffix = "Attribute";

    /// <summary>To search the text for so many names is faster than to go through its tokens once.</summary>
    private const int MostSearched = 16;

    private static readonly string[] Escapes = ["\\u", "\\U", "&#"];
    private static readonly ConditionalWeakTable<SyntaxTree, FileOutline> Known = new();

    private readonly CompilationUnitSyntax _root;
    private HashSet<string>? _mentions;

    private FileOutline(SyntaxTree tree)
    {
        _root = tree.GetCompilationUnitRoot();
        AddAliases(_root.Usings);
        AddDeclared(_root.Members, "");
    }

    /// <summary>Its outermost types. What is inside one can only be reached by somebody who names it.</summary>
    public List<string> Types { get; } = [];

    public List<string> Namespaces { get; } = [];

    /// <summary>The names that its using directives give.</summary>
    public List<string> Aliases { get; } = [];

    /// <summary>Its classes and structs that have attributes, also the nested ones, with the last part of the name of each attribute.</summary>
    public List<(TypeDeclarationSyntax Declaration, string[] Attributes)> Marked { get; } = [];

    /// <summary>Whether it has something that counts without being named: the language itself looks for types in <c>System</c>.</summary>
    public bool IsGlobal => _root.AttributeLists.Count > 0
        || _root.Usings.Any(directive => directive.GlobalKeyword.IsKind(SyntaxKind.GlobalKeyword))
        || Namespaces.Exists(name => name.StartsWith("System.", StringComparison.Ordinal));

    /// <summary>Whether it has one of the names outside the bodies of methods, also in documentation.</summary>
    public bool MentionsAny(HashSet<string> names)
    {
        if (_mentions is null && names.Count <= MostSearched && !MayHave(names))
        {
            return false;
        }

        _mentions ??=
        [
            .. _root.DescendantTokens(node => !IsPlainBody(node), descendIntoTrivia: true).Where(token => token.IsKind(SyntaxKind.IdentifierToken)).Select(token => NameOf(token.ValueText)),
        ];
        return names.Count < _mentions.Count ? _mentions.Overlaps(names) : names.Overlaps(_mentions);
    }

    public static FileOutline Of(SyntaxTree tree) => Known.GetValue(tree, static key => new FileOutline(key));

    /// <summary>An attribute goes by two names; this is the one for both.</summary>
    public static string NameOf(string name) => name.EndsWith(Suffix, StringComparison.Ordinal) ? NameOf(name.Substring(0, name.Length - Suffix.Length)) : name;

    public static bool DifferInBodiesOnly(SyntaxTree one, SyntaxTree other) => one.Options == other.Options && TextAroundBodies(one).SequenceEqual(TextAroundBodies(other));

    private static IEnumerable<string> TextAroundBodies(SyntaxTree tree)
    {
        SourceText text = tree.GetText();
        int start = 0;
        foreach (SyntaxNode body in tree.GetRoot().DescendantNodes(node => node is CompilationUnitSyntax or MemberDeclarationSyntax).Where(IsPlainBody))
        {
            yield return text.ToString(TextSpan.FromBounds(start, body.SpanStart));
            start = body.Span.End;
        }

        yield return text.ToString(TextSpan.FromBounds(start, text.Length));
    }

    /// <summary>A directive holds beyond the body that it stands in, and a method that uses a parameter of a primary constructor makes a field of it.</summary>
    /// <remarks>A model has the hash of a migration method's body. The other part of a partial method may have the attribute.</remarks>
    private static bool IsPlainBody(SyntaxNode node) =>
        node is BlockSyntax or ArrowExpressionClauseSyntax
        && node is { ContainsDirectives: false, Parent: MethodDeclarationSyntax { Parent: TypeDeclarationSyntax { ParameterList: null } } }
        && !MayMigrate((MethodDeclarationSyntax)node.Parent);

    private static bool MayMigrate(MethodDeclarationSyntax method) =>
        (method.Modifiers.Any(SyntaxKind.StaticKeyword) && method.Modifiers.Any(SyntaxKind.PartialKeyword))
        || method.AttributeLists.SelectMany(list => list.Attributes).Any(attribute => NameOf(attribute.Name.GetLastToken().ValueText) == "Migrate");

    /// <summary>A name may also be written with escapes, in documentation with entities, and with characters beyond ASCII that do not count.</summary>
    private bool MayHave(HashSet<string> names)
    {
        string text = _root.SyntaxTree.GetText().ToString();
        return names.Any(text.Contains) || (text.AsSpan().IndexOfAny('\\', '&') >= 0 && Escapes.Any(text.Contains)) || Encoding.UTF8.GetByteCount(text) != text.Length;
    }

    private void AddDeclared(SyntaxList<MemberDeclarationSyntax> members, string outer)
    {
        foreach (MemberDeclarationSyntax member in members)
        {
            if (member is BaseNamespaceDeclarationSyntax space)
            {
                string name = $"{outer}{space.Name}.";
                Namespaces.Add(name);
                AddAliases(space.Usings);
                AddDeclared(space.Members, name);
            }
            else if (((member as BaseTypeDeclarationSyntax)?.Identifier ?? (member as DelegateDeclarationSyntax)?.Identifier) is { } identifier)
            {
                Types.Add(NameOf(identifier.ValueText));
                AddMarked(member);
            }
        }
    }

    private void AddAliases(SyntaxList<UsingDirectiveSyntax> directives) =>
        Aliases.AddRange(directives.Where(directive => directive.Alias is not null).Select(directive => NameOf(directive.Alias!.Name.Identifier.ValueText)));

    private void AddMarked(MemberDeclarationSyntax member)
    {
        if (member is not TypeDeclarationSyntax type)
        {
            return;
        }

        if (type is { AttributeLists.Count: > 0 } and (ClassDeclarationSyntax or RecordDeclarationSyntax or StructDeclarationSyntax))
        {
            Marked.Add((type, [.. type.AttributeLists.SelectMany(list => list.Attributes).Select(attribute => NameOf(attribute.Name.GetLastToken().ValueText))]));
        }

        foreach (MemberDeclarationSyntax inner in type.Members)
        {
            AddMarked(inner);
        }
    }
}
