using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Dike.CodeFixes;

/// <summary>
/// The edits of all fixes of one document. They are mostly insertions into its text, so fixes inside one another do not collide, what several need is made once, and the user's
/// layout stays as it is.
/// </summary>
internal sealed class SourceEdits(SemanticModel model)
{
    /// <summary>Of insertions at one place those of the lower rank come first. Ranks between these two are free, for what is to be in the order of the source.</summary>
    private const int Closing = -1, Opening = int.MaxValue;

    private readonly HashSet<(TextSpan Span, int Rank, string Text)> _edits = [];
    private readonly Dictionary<(SyntaxNode Statement, string Value), string> _locals = [];

    public SemanticModel Model { get; } = model;

    private SourceText Text => Model.SyntaxTree.GetText();

    private string LineEnd => Text.Lines[0].EndIncludingLineBreak - Text.Lines[0].End == 2 ? "\r\n" : "\n";

    /// <summary>Whether a dot may follow the expression as it is.</summary>
    public static bool IsPrimary(SyntaxNode node) => node is NameSyntax or MemberAccessExpressionSyntax or InvocationExpressionSyntax or ElementAccessExpressionSyntax or ParenthesizedExpressionSyntax;

    /// <summary>Behind the statement and a comment on its line.</summary>
    public static int EndOf(StatementSyntax statement) =>
        Math.Max(statement.Span.End, statement.GetTrailingTrivia().LastOrDefault(trivia => trivia.IsKind(SyntaxKind.SingleLineCommentTrivia)).Span.End);

    /// <summary>The shortest name that a type has at a place.</summary>
    public string NameOf(string type, SyntaxNode at) => Model.Compilation.GetTypeByMetadataName(type)?.ToMinimalDisplayString(Model, at.SpanStart) ?? type;

    public void Replace(TextSpan span, string text) => _edits.Add((span, 0, text));

    public void Insert(int position, string text, int rank = 0) => _edits.Add((new TextSpan(position, 0), rank, text));

    public void Wrap(SyntaxNode node, string before, string after)
    {
        Insert(node.SpanStart, before, Opening - node.Span.Length);
        Insert(node.Span.End, after, Closing - node.SpanStart);
    }

    /// <summary>Writes a member access behind an expression.</summary>
    public void Continue(SyntaxNode node, string access) => Wrap(node, IsPrimary(node) ? "" : "(", IsPrimary(node) ? access : ")" + access);

    /// <summary>Takes a statement away, so that the next one, or what is appended to its block, moves into its place.</summary>
    public void Remove(StatementSyntax statement)
    {
        if (statement.GetLastToken().GetNextToken().IsKind(SyntaxKind.CloseBraceToken))
        {
            Replace(statement.Span, "");
            _edits.RemoveWhere(edit => edit == BreakAfter(statement) && edit.Span.Start == statement.Span.End);
        }
        else
        {
            Replace(TextSpan.FromBounds(statement.SpanStart, Enumerable.Range(statement.Span.End, Text.Length).First(at => !char.IsWhiteSpace(Text[at]))), "");
        }
    }

    /// <summary>Writes a statement behind the last one of a block. What is inserted at the end of that one comes between its two halves.</summary>
    public void Append(StatementSyntax last, string start, string end)
    {
        if (EndOf(last) != last.Span.End || !_edits.Contains((last.Span, 0, "")))
        {
            _edits.Add(BreakAfter(last));
        }

        Insert(EndOf(last), start);
        Insert(EndOf(last), end, Opening);
    }

    public void Import(string space, string type, SyntaxNode at)
    {
        if (Model.LookupNamespacesAndTypes(at.SpanStart, name: type).IsEmpty)
        {
            Insert(((CompilationUnitSyntax)Model.SyntaxTree.GetRoot()).Usings.LastOrDefault()?.FullSpan.End ?? 0, $"using {space};{LineEnd}");
        }
    }

    /// <summary>A line break, and the indentation of the line on which the node starts.</summary>
    public string LineLike(SyntaxNode node) => LineEnd + string.Concat(Text.Lines.GetLineFromPosition(node.SpanStart).ToString().TakeWhile(char.IsWhiteSpace));

    /// <summary>A name that means nothing yet in the member.</summary>
    public string FreeName(string wanted, SyntaxNode at)
    {
        SyntaxNode member = at.FirstAncestorOrSelf<MemberDeclarationSyntax>()!;
        HashSet<string> taken = [.. member.DescendantTokens().Select(token => token.ValueText), .. _locals.Where(local => member.Contains(local.Key.Statement)).Select(local => local.Value)];
        return Enumerable.Range(2, taken.Count).Select(number => wanted + number).Prepend(wanted).First(name => !taken.Contains(name));
    }

    /// <summary>Declares a local before a statement or the expression body of a method, once for each value, with the braces that this takes.</summary>
    /// <returns>Its name.</returns>
    public string Declare(SyntaxNode statement, string type, string wanted, string value)
    {
        if (_locals.TryGetValue((statement, value), out string? name))
        {
            return name;
        }

        (int start, string line) = (statement.SpanStart, LineLike(statement));
        if (statement is ArrowExpressionClauseSyntax { Parent: { } method } arrow)
        {
            (start, line) = (arrow.Expression.SpanStart, LineLike(method) + "    ");
            Replace(TextSpan.FromBounds(arrow.ArrowToken.GetPreviousToken().Span.End, start), LineLike(method) + "{" + line);
            Insert(start, "return ", rank: Text.Length);
            Insert(method.Span.End, LineLike(method) + "}");
        }
        else if (statement.Parent is not (BlockSyntax or SwitchSectionSyntax))
        {
            line = " ";
            Insert(start, "{ ");
            Insert(statement.Span.End, " }", Closing - statement.SpanStart);
        }

        _locals[(statement, value)] = name = FreeName(wanted, statement);
        Insert(start, $"{type} {name} = {value};{line}", rank: _locals.Count);
        return name;
    }

    /// <summary>An edit inside of what another one replaces is left for the next time.</summary>
    public SourceText Apply()
    {
        var changes = new List<TextChange>();
        foreach ((TextSpan span, _, string text) in _edits.OrderBy(edit => edit.Span.Start).ThenBy(edit => edit.Span.Length).ThenBy(edit => edit.Rank))
        {
            if (changes.Count == 0 || changes[changes.Count - 1].Span.End <= span.Start)
            {
                changes.Add(new TextChange(span, text));
            }
        }

        return Text.WithChanges(changes);
    }

    private (TextSpan, int, string) BreakAfter(StatementSyntax last) => (new TextSpan(EndOf(last), 0), Closing, LineLike(last));
}
