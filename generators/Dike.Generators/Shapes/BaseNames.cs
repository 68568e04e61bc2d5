using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>The names of the classes that something in a file may derive from, from its syntax alone: those behind the colon of a type, and those that get an alias.</summary>
internal static class BaseNames
{
    private static readonly ConditionalWeakTable<SyntaxTree, HashSet<string>> Known = new();

    public static HashSet<string> Of(SyntaxTree file) => Known.GetValue(file, static tree =>
    [
        .. tree.GetRoot().DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
            .Select(node => node is UsingDirectiveSyntax { Alias: not null } alias ? alias.NamespaceOrType : (node as TypeDeclarationSyntax)?.BaseList?.Types.FirstOrDefault()?.Type)
            .Select(LastNameOf)
            .OfType<string>(),
    ]);

    /// <summary>The same with interfaces.</summary>
    public static IEnumerable<string> WithInterfaces(SyntaxTree file) => file.GetRoot()
        .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax or BaseListSyntax)
        .OfType<BaseTypeSyntax>().Select(above => LastNameOf(above.Type)).OfType<string>().Concat(Of(file));

    private static string? LastNameOf(TypeSyntax? type) => type switch
    {
        SimpleNameSyntax simple => simple.Identifier.ValueText,
        QualifiedNameSyntax qualified => LastNameOf(qualified.Right),
        AliasQualifiedNameSyntax global => LastNameOf(global.Name),
        _ => null,
    };
}
