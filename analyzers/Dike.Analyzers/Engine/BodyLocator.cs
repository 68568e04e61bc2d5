using System.Collections.Concurrent;
using System.Collections.Immutable;
using Dike.Analyzers.Libraries;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Engine;

/// <summary>
/// Finds the operations of a member's body or initializer anywhere in the projects. Only bodies that a handler reaches are asked for,
/// and each syntax tree gets one semantic model.
/// </summary>
internal sealed class BodyLocator(Projects projects)
{
    private const int MaxKeptCharacters = 1_000_000;

    private readonly ConcurrentDictionary<SyntaxTree, SemanticModel> _models = new();
    private readonly ConcurrentDictionary<SyntaxTree, WeakReference<SemanticModel>> _finished = new();
    private readonly ConcurrentDictionary<SyntaxTree, string> _texts = new();
    private readonly ConcurrentDictionary<IOperation, Dictionary<ISymbol, List<IOperation>>> _uses = new();
    private readonly ConcurrentDictionary<ISymbol, ImmutableArray<IOperation>> _bodies = new(SymbolEqualityComparer.Default);
    private long _keptCharacters;

    /// <summary>
    /// The driver forgets what the compiler has bound of a file once it is through with it, and to bind it again costs more than the whole check. Bound code takes many times
    /// the room of its text, and few files of a large project are ever asked for, so beyond a limit it is held weakly.
    /// </summary>
    public void Keep(SemanticModel finished)
    {
        if (projects.IsCopy)
        {
            return;
        }

        if (Interlocked.Add(ref _keptCharacters, finished.SyntaxTree.Length) <= MaxKeptCharacters)
        {
            _models.TryAdd(finished.SyntaxTree, finished);
        }
        else
        {
            _finished[finished.SyntaxTree] = new(finished);
        }
    }

    /// <summary>Takes a lambda or local function from the body around it, whose variables it shares.</summary>
    public void Keep(ISymbol member, ImmutableArray<IOperation> operations) => _bodies.TryAdd(member.Definition(), operations);

    public ImmutableArray<IOperation> OperationsOf(ISymbol member, CancellationToken cancellation)
    {
        if (_bodies.TryGetValue(member, out ImmutableArray<IOperation> known))
        {
            return known;
        }

        ImmutableArray<IOperation> operations = [];
        foreach (SyntaxReference reference in ObjectMember.DeclarationsOf(member))
        {
            // In an editor also the projects that are not read have source symbols.
            if (projects.Of(reference.SyntaxTree) is not null
                && ExecutableNode(reference.GetSyntax(cancellation)) is { } node
                && ModelOf(reference.SyntaxTree).GetOperation(node, cancellation) is { } operation)
            {
                operations = operations.Add(operation);
            }
        }

        return _bodies.GetOrAdd(member, operations);
    }

    /// <summary>All references to a variable or member in the body around an operation, and the declaration of a local, in the order of the source. <c>this</c> stands under its type.</summary>
    public IEnumerable<IOperation> UsesOf(ISymbol symbol, IOperation within) => _uses.GetOrAdd(within.Root(), UsesIn).TryGetValue(symbol, out List<IOperation>? uses) ? uses : [];

    /// <summary>Where the name of a member stands in the files that can use it, whatever it means there. Found in the text, which is many times as fast as in the trees.</summary>
    public IEnumerable<SimpleNameSyntax> NamesOf(ISymbol member, CancellationToken cancellation) => ParentsOf(member.Name, member, cancellation).OfType<SimpleNameSyntax>();

    /// <summary>The same for a word of any kind: the node that it is part of.</summary>
    public IEnumerable<SyntaxNode> ParentsOf(string word, ISymbol member, CancellationToken cancellation)
    {
        IEnumerable<SyntaxTree> files = member.DeclaredAccessibility == Accessibility.Private ? member.ContainingType.Locations.Select(part => part.SourceTree!).Distinct() : projects.All.SelectMany(project => project.SyntaxTrees);
        foreach (SyntaxTree file in word.Length == 0 ? [] : files)
        {
            string text = _texts.GetOrAdd(file, static tree => tree.ToString());
            for (int at = text.IndexOf(word, StringComparison.Ordinal); at >= 0; at = text.IndexOf(word, at + word.Length, StringComparison.Ordinal))
            {
                if ((at == 0 || !char.IsLetterOrDigit(text[at - 1])) && file.GetRoot(cancellation).FindToken(at) is { Parent: { } found } token && token.Span.End == at + word.Length && token.ValueText == word)
                {
                    yield return found;
                }
            }
        }
    }

    private static Dictionary<ISymbol, List<IOperation>> UsesIn(IOperation root)
    {
        var uses = new Dictionary<ISymbol, List<IOperation>>(SymbolEqualityComparer.Default);
        foreach (IOperation use in root.Descendants())
        {
            if (NamedBy(use) is { } name)
            {
                (uses.TryGetValue(name, out List<IOperation>? known) ? known : uses[name] = []).Add(use);
            }
        }

        return uses;
    }

    private static ISymbol? NamedBy(IOperation operation) => operation.Kind switch
    {
        OperationKind.LocalReference or OperationKind.ParameterReference or OperationKind.FieldReference or OperationKind.PropertyReference => operation.Symbol(),
        OperationKind.InstanceReference => operation.Type,
        OperationKind.VariableDeclarator => ((IVariableDeclaratorOperation)operation).Symbol,
        OperationKind.DeclarationPattern => ((IDeclarationPatternOperation)operation).DeclaredSymbol,
        OperationKind.RecursivePattern => ((IRecursivePatternOperation)operation).DeclaredSymbol,
        OperationKind.ListPattern => ((IListPatternOperation)operation).DeclaredSymbol,
        _ => null,
    };

    private static SyntaxNode? ExecutableNode(SyntaxNode declaration) => declaration switch
    {
        VariableDeclaratorSyntax variable => variable.Initializer,
        PropertyDeclarationSyntax property => property.Initializer,
        TypeDeclarationSyntax type => type.BaseList?.Types.OfType<PrimaryConstructorBaseTypeSyntax>().FirstOrDefault(),
        ParameterSyntax => null,
        _ => declaration,
    };

#pragma warning disable RS1030 // A callee's body lies outside the action's own tree. The engine asks only for trees that handlers reach, once each.
    public SemanticModel ModelOf(SyntaxTree tree) =>
        _models.GetOrAdd(tree, key => _finished.TryGetValue(key, out WeakReference<SemanticModel>? kept) && kept.TryGetTarget(out SemanticModel? bound) ? bound : projects.Of(key)!.GetSemanticModel(key));
#pragma warning restore RS1030
}
