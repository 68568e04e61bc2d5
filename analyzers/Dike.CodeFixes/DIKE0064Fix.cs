using System.Composition;
using Dike.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.CodeFixes;

/// <summary>Adds <c>Proven = true</c> to a command's attribute.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(DIKE0064Fix)), Shared]
public sealed class DIKE0064Fix() : EditingFixProvider("Mark it as proven", DIKE0064_CouldBeProven.Id)
{
    private protected override bool EditsCause => false;

    private protected override bool TryEdit(SyntaxNode node, SourceEdits edits)
    {
        if (node.FirstAncestorOrSelf<AttributeSyntax>() is not { } attribute)
        {
            return false;
        }

        (int position, string text) = attribute.ArgumentList switch
        {
            null => (attribute.Span.End, "(Proven = true)"),
            { Arguments.Count: 0 } none => (none.OpenParenToken.Span.End, "Proven = true"),
            var some => (some.Arguments.Span.End, ", Proven = true"),
        };
        edits.Insert(position, text);
        return true;
    }
}
