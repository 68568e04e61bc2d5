using System.Text;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Generators.Identity;

/// <summary>
/// Hashes one declaration for an outline. Unlike <see cref="PieceReader"/> it numbers locals and parameters, leaves a gap for each helper and
/// constant, and reads only the <see cref="LiveSyntax"/>.
/// </summary>
/// <remarks>Histories store these hashes. A change to what is hashed strands sleeping instances at their next harmless edit.</remarks>
internal sealed class OutlineReader(SemanticModel model, INamedTypeSymbol machine, Func<string, bool?> takes, CancellationToken cancellation)
{
    private readonly LiveSyntax _live = new(model, takes, cancellation);
    private readonly OutlineNames _names = new(model, machine, cancellation);
    private readonly StringBuilder _text = new();
    private readonly HashSet<SyntaxNode> _kept = [];
    private readonly HashSet<IOperation> _operations = [];
    private SyntaxNode _root = null!;
    private bool _isWorkflow;
    private bool _isHelper;

    public OutlinePiece Read(ISymbol owner, SyntaxNode declaration)
    {
        _root = declaration;
        _isWorkflow = WorkflowShape.IsWorkflow(owner);
        _isHelper = _names.IsHelper(owner);
        Write(_isWorkflow || _isHelper ? "" : _names.NameOf(owner));
        if (declaration is VariableDeclaratorSyntax { Parent: VariableDeclarationSyntax field })
        {
            Visit(field.Type);
        }

        Visit(declaration);
        foreach (SyntaxNode body in declaration.DescendantNodes(IsIncluded).Where(IsBody))
        {
            ReadOperation(model.GetOperation(body, cancellation));
        }

        string text = WireNames.HexHashOf(_text + string.Join("\n", _names.Implicit));
        string hash = WireNames.HexHashOf(text + string.Join("\0", _names.Values));
        var source = new SourcePiece(hash, [.. _names.Symbols], [], HasUnboundNames: false, []);
        return new(source, _isHelper || _isWorkflow, [.. _names.Helpers], [(LabelOf(owner), text), .. _names.Marks], [.. _names.Defaults]);
    }

    private string LabelOf(ISymbol owner) => owner switch
    {
        _ when _isWorkflow => owner.Name,
        _ when _isHelper => "the helper " + owner.Name,
        INamedTypeSymbol { IsExtension: true } => "an extension block of " + owner.ContainingType.Name,
        ITypeSymbol => "the type " + owner.Name,
        _ => "the member " + owner.Name,
    };

    private static bool IsBody(SyntaxNode node) =>
        node is BlockSyntax or ArrowExpressionClauseSyntax or EqualsValueClauseSyntax or ConstructorInitializerSyntax
            or PrimaryConstructorBaseTypeSyntax;

    private bool IsIncluded(SyntaxNode node) => node == _root || node switch
    {
        BaseTypeDeclarationSyntax or DelegateDeclarationSyntax => false,

        // An input counts where it is used, under its stored name.
        AttributeListSyntax or ParameterListSyntax when _isWorkflow && node.Parent == _root => false,
        MethodDeclarationSyntax { AttributeLists.Count: > 0 } method =>
            model.GetDeclaredSymbol(method, cancellation) is not { } declared || !EffectShapes.IsEffect(declared),
        _ => true,
    };

    private void Write(string? text) => _text.Append(text).Append('\0');

    private void Visit(SyntaxNode node)
    {
        if (node is ExpressionSyntax expression)
        {
            VisitExpression(_live.Reduce(expression));
        }
        else if (node is StatementSyntax body)
        {
            VisitBody(body);
        }
        else if (node is ArrowExpressionClauseSyntax arrow)
        {
            VisitResult(arrow.Expression);
        }
        else if (node is SwitchSectionSyntax section)
        {
            section.Labels.ToList().ForEach(Visit);
            VisitAll(_live.StatementsOf(section.Statements));
        }
        else if (IsIncluded(node))
        {
            VisitChildren(node);
        }
    }

    /// <summary>A log line needs braces, so a body is the same with and without them.</summary>
    private void VisitBody(StatementSyntax body)
    {
        List<StatementSyntax> statements = _live.StatementsOf(body);
        StatementSyntax? only = statements.Count == 1 ? statements[0] : null;
        ExpressionSyntax? result = (only as ReturnStatementSyntax)?.Expression ?? (only as ExpressionStatementSyntax)?.Expression;
        if (result is not null && body.Parent is BaseMethodDeclarationSyntax or LocalFunctionStatementSyntax or LambdaExpressionSyntax)
        {
            VisitResult(result);
        }
        else
        {
            VisitAll(statements);
        }
    }

    private void VisitResult(ExpressionSyntax result)
    {
        Write("=>");
        Visit(result);
    }

    private void VisitAll(List<StatementSyntax> statements)
    {
        Write("{");
        foreach (StatementSyntax statement in statements)
        {
            if (statement is BlockSyntax)
            {
                VisitBody(statement);
            }
            else
            {
                VisitChildren(statement);
            }

            Write(";");
        }

        Write("}");
    }

    private void VisitExpression(ExpressionSyntax expression)
    {
        _kept.Add(expression);
        Write("(");
        if (_live.Decide(expression) is { } value)
        {
            Write(value ? "true" : "false");
            _names.Marks.Add(("a call of Patched that is not the condition of an if or of ?:", "patch"));
        }
        else if (_names.Replace(expression) is { } replaced)
        {
            Write(replaced);
        }
        else
        {
            Write(expression is SimpleNameSyntax name ? _names.Describe(name) : "");
            VisitChildren(expression);
        }

        Write(")");
    }

    private void VisitChildren(SyntaxNode node)
    {
        _kept.Add(node);
        if (node is ElseClauseSyntax other && _live.StatementsOf(other.Statement).Count == 0)
        {
            return;
        }

        if (node is CatchDeclarationSyntax)
        {
            Write(_names.NumberOf(node.Span));
        }

        foreach (SyntaxNodeOrToken child in node.ChildNodesAndTokens())
        {
            if (child.AsNode() is not { } inner)
            {
                VisitToken(child.AsToken());
            }
            else if (node is LambdaExpressionSyntax lambda && inner == lambda.ExpressionBody)
            {
                VisitResult(lambda.ExpressionBody!);
            }
            else
            {
                Visit(inner);
            }
        }
    }

    private void VisitToken(SyntaxToken token)
    {
        bool isHeader = (_isWorkflow || _isHelper) && token.Parent == _root && !token.IsKind(SyntaxKind.AsyncKeyword);
        if (isHeader || (token.IsKind(SyntaxKind.SemicolonToken) && token.Parent is not ForStatementSyntax))
        {
            return;
        }

        if (!token.IsKind(SyntaxKind.IdentifierToken))
        {
            Write(token.Text);
        }
        else if (token.Parent is not (SimpleNameSyntax or CatchDeclarationSyntax))
        {
            Write(_names.Declare(token));
        }
    }

    /// <summary>Finds what the code uses without naming it.</summary>
    private void ReadOperation(IOperation? body)
    {
        for (var open = new Stack<IOperation?>([body]); open.Count > 0;)
        {
            if (open.Pop() is not { } operation || !_operations.Add(operation))
            {
                continue;
            }

            if (_kept.Contains(operation.Syntax) && _names.Read(operation) is { } text)
            {
                Write(text);
            }

            if (operation is not IArgumentOperation { ArgumentKind: ArgumentKind.DefaultValue })
            {
                operation.ChildOperations.ToList().ForEach(open.Push);
            }
        }
    }
}
