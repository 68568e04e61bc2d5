using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Engine;

/// <summary>What the syntax alone says of a use of a variable or member.</summary>
internal static class Places
{
    public static SyntaxNode AccessOf(SimpleNameSyntax name) => name.Parent is MemberBindingExpressionSyntax || (name.Parent as MemberAccessExpressionSyntax)?.Name == name ? name.Parent! : name;

    public static bool MayBeChanged(SyntaxNode place) => place.Parent switch
    {
        AssignmentExpressionSyntax assignment => assignment.Left == place,
        ArgumentSyntax argument => argument.RefKindKeyword.Kind() is SyntaxKind.RefKeyword or SyntaxKind.OutKeyword || (argument.Parent is TupleExpressionSyntax tuple && MayBeChanged(tuple)),
        ParenthesizedExpressionSyntax outer => MayBeChanged(outer),
        var other => other?.Kind() is SyntaxKind.PreIncrementExpression or SyntaxKind.PostIncrementExpression or SyntaxKind.PreDecrementExpression or SyntaxKind.PostDecrementExpression or SyntaxKind.RefExpression,
    };
}
