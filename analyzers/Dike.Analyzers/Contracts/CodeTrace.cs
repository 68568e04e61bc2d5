using System.Text;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Contracts;

/// <summary>An initializer or a statement of a constructor, with all code of the project that it names, and so on. Constants count by their values, wherever they are declared.</summary>
internal sealed class CodeTrace
{
    private readonly INamedTypeSymbol[] _levels;
    private readonly HashSet<ISymbol> _followed = new(SymbolEqualityComparer.Default);
    private readonly Queue<SyntaxNode> _open = new();
    private readonly StringBuilder _text = new();
    private readonly CancellationToken _cancellationToken;

    /// <param name="code">Where it begins.</param>
    /// <param name="owner">The class whose object is being made.</param>
    /// <param name="models">The model of each file.</param>
    /// <param name="cancellationToken">Ends the search.</param>
    public CodeTrace(SyntaxNode code, INamedTypeSymbol owner, Func<SyntaxTree, SemanticModel> models, CancellationToken cancellationToken)
    {
        _levels = [.. MachineLevels.Of(owner).Select(level => level.OriginalDefinition)];
        (Code, _cancellationToken) = (code, cancellationToken);
        MayReturn = code.DescendantNodesAndSelf(node => node is not (AnonymousFunctionExpressionSyntax or LocalFunctionStatementSyntax)).Any(node => node is ReturnStatementSyntax);
        for (_open.Enqueue(code); _open.Count > 0;)
        {
            SyntaxNode next = _open.Dequeue();
            Spell(next, models(next.SyntaxTree));
        }
    }

    public SyntaxNode Code { get; }

    /// <summary>Its tokens, without comments and layout.</summary>
    public string Text => _text.ToString();

    /// <summary>Through which it may have to do with other statements: locals, members of the object, and constructors, which stand for their parameters.</summary>
    public HashSet<ISymbol> Variables { get; } = new(SymbolEqualityComparer.Default);

    /// <summary>Whether it decides if the statements behind it run.</summary>
    public bool MayReturn { get; }

    /// <summary>The compiler lists the members of a partial class in the order of its files, which differs between builds.</summary>
    public static IEnumerable<T> InOrder<T>(IEnumerable<T> members)
        where T : ISymbol => members.OrderBy(member => member.Name, StringComparer.Ordinal).ThenBy(member => member.ToDisplayString(), StringComparer.Ordinal);

    private void Spell(SyntaxNode code, SemanticModel model)
    {
        foreach (SyntaxNodeOrToken part in code.DescendantNodesAndTokensAndSelf(node => ConstantOf(node, model) is null))
        {
            if (part.AsNode() is not { } node)
            {
                _text.Append(part.AsToken().Text).Append(' ');
            }
            else if (ConstantOf(node, model) is { } constant)
            {
                _text.Append(DefaultValues.Literal(constant)).Append(' ');
            }
            else
            {
                Meet(node is VariableDeclaratorSyntax or SingleVariableDesignationSyntax ? model.GetDeclaredSymbol(node, _cancellationToken) : model.GetSymbolInfo(node, _cancellationToken).Symbol);
            }
        }
    }

    private object? ConstantOf(SyntaxNode node, SemanticModel model) => node is ExpressionSyntax ? model.GetConstantValue(node, _cancellationToken).Value : null;

    private void Meet(ISymbol? named)
    {
        ISymbol? symbol = ((named as IMethodSymbol)?.ReducedFrom ?? named)?.OriginalDefinition;
        switch (symbol)
        {
            case ILocalSymbol:
                Variables.Add(symbol);
                break;
            case IParameterSymbol { ContainingSymbol: IMethodSymbol { MethodKind: MethodKind.Constructor } constructor }:
                Variables.Add(constructor);
                Follow(symbol);
                break;
            case IMethodSymbol { MethodKind: MethodKind.Constructor } constructor when IsOwn(constructor):
                Variables.Add(constructor);
                Follow(constructor);
                FollowAll(MachineLevels.Of(constructor.ContainingType).Skip(1).SelectMany(level => level.InstanceConstructors));
                break;
            case IMethodSymbol { MethodKind: MethodKind.Constructor } constructor:
                Follow(constructor);
                FollowAll(MachineLevels.Of(constructor.ContainingType).SelectMany(level => level.GetMembers())
                    .Where(member => member is IFieldSymbol or IPropertySymbol or IMethodSymbol { MethodKind: MethodKind.Constructor, Parameters.IsEmpty: true } && !member.IsStatic));
                break;
            case IFieldSymbol or IPropertySymbol or IMethodSymbol when IsOwn(symbol) && !symbol.IsStatic:
                // By name, which finds overrides.
                ISymbol[] namesakes = [symbol, .. _levels.SelectMany(level => level.GetMembers(symbol.Name))];
                Variables.UnionWith(namesakes.Where(namesake => namesake is not IMethodSymbol));
                FollowAll(namesakes);
                break;
            case IFieldSymbol or IPropertySymbol or IMethodSymbol:
                Follow(symbol);
                FollowAll(symbol is { IsStatic: true, ContainingType: { } type } and not IMethodSymbol ? type.StaticConstructors : []);
                break;
        }
    }

    private bool IsOwn(ISymbol member) => _levels.Contains(member.ContainingType, SymbolEqualityComparer.Default);

    private void FollowAll(IEnumerable<ISymbol> members)
    {
        foreach (ISymbol member in InOrder(members))
        {
            Follow(member);
        }
    }

    private void Follow(ISymbol member)
    {
        if (!SymbolEqualityComparer.Default.Equals(member.ContainingAssembly, _levels[0].ContainingAssembly) || !_followed.Add(member))
        {
            return;
        }

        IEnumerable<SyntaxNode> parts = ObjectMember.DeclarationsOf((member as IMethodSymbol)?.PartialImplementationPart ?? member).SelectMany(reference => reference.GetSyntax(_cancellationToken).ChildNodes());
        foreach (SyntaxNode part in parts.Where(part => part is ParameterListSyntax || BodyHashes.IsBody(part, member.Name)))
        {
            _open.Enqueue(part);
        }
    }
}
