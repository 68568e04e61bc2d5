using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.CodeFixes;

/// <summary>Whether the signature of a method may change, and the edits that give it a context: a parameter, and an argument where it is called.</summary>
internal static class Signatures
{
    private static readonly string[] Names = ["context", "commandContext", "dikeContext"];

    /// <summary>Whether other declarations fix the signature.</summary>
    public static bool IsBound(IMethodSymbol method) =>
        method.IsOverride
        || method.IsVirtual
        || method.PartialDefinitionPart is not null
        || method.PartialImplementationPart is not null
        || method.ContainingType.AllInterfaces.SelectMany(type => type.GetMembers(method.Name)).Any(member => method.ContainingType.FindImplementationForInterfaceMember(member).IsSame(method));

    /// <summary>A name for the parameter that hides nothing which the function uses, or null.</summary>
    public static string? FreeName(SyntaxNode function, IMethodSymbol method) => Array.Find(Names, name =>
        method.ContainingType.ExtensionParameter?.Name != name && !function.DescendantTokens().Any(token => token.IsKind(SyntaxKind.IdentifierToken) && token.ValueText == name));

    /// <summary>Whether, with one more argument, the call might be of another method, or two overloads might become one.</summary>
    public static bool HasRival(InvocationExpressionSyntax call, IMethodSymbol method, SemanticModel model) => model.GetMemberGroup(call.Expression).OfType<IMethodSymbol>()
        .Where(other => !other.Locations.SequenceEqual(method.Locations))
        .SelectMany(other => other.Parameters)
        .Any(parameter => HandlerShape.IsContext(parameter) || parameter.IsParams || parameter.Type is ITypeParameterSymbol or IDynamicTypeSymbol or { SpecialType: SpecialType.System_Object });

    public static void AddParameter(SyntaxNode function, IMethodSymbol method, string name, SourceEdits edits)
    {
        ParameterListSyntax list = function.ChildNodes().OfType<ParameterListSyntax>().Single();
        Insert(list.Parameters, list.CloseParenToken, PlaceIn(method), $"{edits.NameOf(KnownNames.CommandContext, list)} {name}", edits);

        // The compiler warns of a comment that leaves out one parameter of several.
        IEnumerable<SyntaxNode> tags = function.GetLeadingTrivia().Where(trivia => trivia.IsKind(SyntaxKind.SingleLineDocumentationCommentTrivia)).SelectMany(comment => comment.GetStructure()!.ChildNodes());
        if (tags.LastOrDefault(tag => tag is XmlElementSyntax { StartTag.Name.LocalName.ValueText: "param" }) is { } last)
        {
            edits.Insert(last.Span.End, $"{edits.LineLike(function)}/// <param name=\"{name}\">The context of the command.</param>");
        }
    }

    /// <param name="call">The call.</param>
    /// <param name="parameter">The name of the new parameter.</param>
    /// <param name="value">The name of the caller's context.</param>
    /// <param name="edits">Those of the call's document.</param>
    public static void AddArgument(InvocationExpressionSyntax call, string parameter, string value, SourceEdits edits)
    {
        // As it is called: an extension method has no parameter for its receiver then.
        var method = (IMethodSymbol)edits.Model.GetSymbolInfo(call).Symbol!;
        SeparatedSyntaxList<ArgumentSyntax> arguments = call.ArgumentList.Arguments;
        int place = PlaceIn(method);
        bool isInOrder = arguments.Take(place).Select((argument, at) => argument.NameColon is null || argument.NameColon.Name.Identifier.ValueText == method.Parameters[at].Name).All(fits => fits);
        Insert(arguments, call.ArgumentList.CloseParenToken, isInOrder ? place : arguments.Count, isInOrder ? value : $"{parameter}: {value}", edits);
    }

    /// <summary>Behind the parameters that a caller must give: an optional one may not stand before it.</summary>
    private static int PlaceIn(IMethodSymbol method) => method.Parameters.TakeWhile(parameter => !parameter.IsOptional && !parameter.IsParams).Count();

    private static void Insert(IReadOnlyList<SyntaxNode> list, SyntaxToken close, int place, string text, SourceEdits edits)
    {
        if (place > 0)
        {
            edits.Insert(list[place - 1].Span.End, ", " + text);
        }
        else
        {
            edits.Insert(list.Count == 0 ? close.SpanStart : list[0].SpanStart, list.Count == 0 ? text : text + ", ");
        }
    }
}
