using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.House.Tests;

/// <summary>What can be read in one sitting: methods of at most 60 lines.</summary>
internal static class Sizes
{
    public const int MaxMethodLines = 60;

    public const int MaxProjectReadmeLines = 60;

    public static IEnumerable<string> Find(SourceFile file)
    {
        foreach (SyntaxNode method in file.Unit.DescendantNodes().Where(IsMethod))
        {
            FileLinePositionSpan span = method.GetLocation().GetLineSpan();
            int lines = span.EndLinePosition.Line - span.StartLinePosition.Line + 1;
            if (lines > MaxMethodLines)
            {
                yield return file.At(method, $"a method of {lines} lines, at most {MaxMethodLines} are allowed.");
            }
        }
    }

    private static bool IsMethod(SyntaxNode node) =>
        node is BaseMethodDeclarationSyntax or LocalFunctionStatementSyntax or AccessorDeclarationSyntax;
}
