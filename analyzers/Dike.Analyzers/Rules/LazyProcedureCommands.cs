using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>
/// Finds the lazy sequences that run commands in the code that one procedure or helper reaches, unless they are <see cref="WholeReads">read
/// whole at once</see>. A method may return such a sequence, and each call of that method is then one.
/// </summary>
internal sealed class LazyProcedureCommands
{
    private readonly Dictionary<ISymbol, IOperation> _bodies = new(SymbolEqualityComparer.Default);

    // The commands, and the methods that can run one.
    private readonly HashSet<ISymbol?> _runners = new(SymbolEqualityComparer.Default);

    // The methods whose result runs a command when it is enumerated.
    private readonly HashSet<ISymbol?> _lazy = new(SymbolEqualityComparer.Default);

    // Delegates are not followed through variables. Once one with a command is stored or passed on, every value of its type counts.
    private readonly HashSet<ISymbol?> _delegateTypes = new(SymbolEqualityComparer.Default);

    private LazyProcedureCommands(ISymbol root, Func<ISymbol, IOperation?> findBody)
    {
        var seen = new HashSet<ISymbol>(SymbolEqualityComparer.Default) { root };
        for (var open = new Stack<ISymbol>([root]); open.Count > 0;)
        {
            ISymbol method = open.Pop();
            UseShape? use = UseShape.Of((IMethodSymbol)method);
            if (use is { IsCommand: true })
            {
                _runners.Add(method);
            }
            else if (use is null && findBody(method) is { } body)
            {
                _bodies[method] = body;
                body.Descendants().Select(CalleeOf).OfType<ISymbol>().Where(seen.Add).ToList().ForEach(open.Push);
            }
        }
    }

    private int Known => _runners.Count + _lazy.Count + _delegateTypes.Count;

    /// <param name="project">The project.</param>
    /// <param name="mayHaveHelpers">False for a file without procedures and helpers.</param>
    public static ILookup<SyntaxTree, SyntaxNode> FindAll(Compilation project, Func<SyntaxTree, bool> mayHaveHelpers)
    {
        Dictionary<SyntaxTree, SemanticModel> models = [];
        IEnumerable<SyntaxNode> found =
            from type in project.Assembly.GlobalNamespace.AllTypes()
            where type.DeclaringSyntaxReferences.Any(part => mayHaveHelpers(part.SyntaxTree))
            from helper in type.GetMembers().Where(ProcedureShapes.IsHelper)
            from query in new LazyProcedureCommands(helper.Definition(), FindBody).Find()
            select query;
        return found.Distinct().ToLookup(query => query.SyntaxTree);

        IOperation? FindBody(ISymbol method) => method.DeclaringSyntaxReferences.Where(part => project.ContainsSyntaxTree(part.SyntaxTree))
            .Select(part => ModelOf(part.SyntaxTree).GetOperation(part.GetSyntax())).FirstOrDefault();

#pragma warning disable RS1030 // A callee's body lies outside the action's own tree.
        SemanticModel ModelOf(SyntaxTree file) =>
            models.TryGetValue(file, out SemanticModel? model) ? model : models[file] = project.GetSemanticModel(file);
#pragma warning restore RS1030
    }

    private static ISymbol? CalleeOf(IOperation operation) => operation.Symbol() switch
    {
        IPropertySymbol property => property.GetMethod?.Definition(),
        IMethodSymbol method => method.AsDeclared().Definition(),
        _ => null,
    };

    private static bool IsIterator(IOperation body) => body.Returns().Any(exit => exit.Kind != OperationKind.Return);

    private static bool IsDelegate(ITypeSymbol? type) => type?.TypeKind == TypeKind.Delegate;

    private IEnumerable<SyntaxNode> Find()
    {
        for (int known = 0; known < Known;)
        {
            known = Known;
            foreach (KeyValuePair<ISymbol, IOperation> method in _bodies)
            {
                Learn(method.Key, method.Value);
            }
        }

        return from body in _bodies.Values
               from chain in body.Descendants().Where(IsLazy).GroupBy(WholeReads.EndOf)
               where WholeReads.ReturnerOf(chain.Key, body) is null && !WholeReads.IsRead(chain.Key, IsCallOfIterator(chain.Key))
               select chain.First().Syntax;
    }

    private void Learn(ISymbol method, IOperation body)
    {
        if (!Runs(body))
        {
            return;
        }

        _runners.Add(method);
        if (IsIterator(body) || body.Descendants().Where(IsLazy).Any(value => WholeReads.ReturnerOf(WholeReads.EndOf(value), body) == body))
        {
            _lazy.Add(method);
        }

        foreach (IDelegateCreationOperation function in body.Descendants().OfType<IDelegateCreationOperation>().Where(Runs))
        {
            bool isOnlyCalled = WholeReads.ParameterOf(function) is { } taker && taker.IsOfFramework() && IsDelegate(taker.Type);
            if (!isOnlyCalled)
            {
                _delegateTypes.Add(function.Type!.OriginalDefinition);
            }
        }
    }

    private bool Runs(IOperation code) => code.DescendantsAndSelf().Any(part => _runners.Contains(CalleeOf(part))
        || (part is not (IDelegateCreationOperation or IConversionOperation) && _delegateTypes.Contains(part.Type?.OriginalDefinition)));

    private bool IsLazy(IOperation value)
    {
        if (CalleeOf(value) is not IMethodSymbol method)
        {
            return false;
        }

        return _bodies.ContainsKey(method)
            ? _lazy.Contains(method)
            : WholeReads.IsSequence(method.ReturnType) && value.Arguments().Any(given => IsDelegate(given.Value.Type) && Runs(given.Value));
    }

    private bool IsCallOfIterator(IOperation value) =>
        CalleeOf(value) is { } method && _bodies.TryGetValue(method, out IOperation? body) && IsIterator(body);
}
