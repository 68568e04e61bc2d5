using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>Finds what the <c>catch</c> and <c>finally</c> blocks of a workflow's class can run. It goes by names, so it may find too much.</summary>
internal sealed class Compensation
{
    /// <summary>Tells waiting for a signal from sending one.</summary>
    public const string SignalWait = "Signal<>";

    private readonly SyntaxNode[] _nodes;
    private readonly ILookup<string?, SyntaxNode> _helpers;

    public Compensation(INamedTypeSymbol machine)
    {
        _nodes = [.. machine.DeclaringSyntaxReferences.SelectMany(part => part.GetSyntax().DescendantNodes(node => !IsEffect(node)))];
        _helpers = _nodes.Where(node => node is MethodDeclarationSyntax or LocalFunctionStatementSyntax && !IsEffect(node))
            .ToLookup(node => ((node as MethodDeclarationSyntax)?.Identifier ?? (node as LocalFunctionStatementSyntax)?.Identifier)?.ValueText);
    }

    public static bool IsClause(SyntaxNode node) => node is CatchClauseSyntax or FinallyClauseSyntax;

    /// <summary>A lambda without parameters counts too, because sagas collect their compensation in those.</summary>
    public HashSet<string> FindNames() => ReachedFrom(_nodes.Where(node => IsClause(node)
        || (node is ParenthesizedLambdaExpressionSyntax { ParameterList.Parameters.Count: 0 } && !IsOnlyCalled(node))));

    /// <summary>The names in some code and in the helpers that it names.</summary>
    public HashSet<string> ReachedFrom(IEnumerable<SyntaxNode> code)
    {
        var open = new Stack<SyntaxNode>(code);
        HashSet<string> names = [];
        while (open.Count > 0)
        {
            foreach (string name in NamesIn(open.Pop()).Select(NameOf).Where(names.Add))
            {
                _helpers[name].ToList().ForEach(open.Push);
            }
        }

        return names;
    }

    private static bool IsEffect(SyntaxNode node) => node is MethodDeclarationSyntax method
        && method.AttributeLists.SelectMany(list => list.Attributes).Any(mark => mark.Name.GetLastToken().Text is "Effect" or "EffectAttribute");

    private static string NameOf(SimpleNameSyntax name) =>
        name is GenericNameSyntax { Identifier.Text: "Signal" } ? SignalWait : name.Identifier.ValueText;

    private static IEnumerable<SimpleNameSyntax> NamesIn(SyntaxNode code) => code.DescendantNodes().OfType<SimpleNameSyntax>();

    /// <summary>Whether a lambda goes to a helper that neither keeps it nor calls it in a clause, as one for retries does.</summary>
    private bool IsOnlyCalled(SyntaxNode lambda) =>
        lambda.Parent is ArgumentSyntax { NameColon: null, Parent.Parent: InvocationExpressionSyntax call } argument
        && call.Expression is SimpleNameSyntax name
        && _helpers[name.Identifier.ValueText].ToArray() is { Length: 1 } helper
        && helper[0].ChildNodes().OfType<ParameterListSyntax>().First().Parameters
            .ElementAtOrDefault(call.ArgumentList.Arguments.IndexOf(argument)) is { } parameter
        && NamesIn(helper[0]).Where(use => use.Identifier.Text == parameter.Identifier.Text).All(use =>
            use.Parent is InvocationExpressionSyntax && !use.Ancestors().Any(outer => IsClause(outer) || outer is LambdaExpressionSyntax));
}
