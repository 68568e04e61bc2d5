using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>Finds which existing objects a method and its helpers store, and where, relative to its receiver and parameters.</summary>
internal sealed class StoredReferences(DeterminismEngine engine)
{
    private const int MaxDepth = 16;
    private const int MaxPerMethod = 256;

    private readonly Dictionary<ISymbol, (Alias Place, Alias Value)[]> _known = new(SymbolEqualityComparer.Default);

    public (Alias Place, Alias Value)[] In(ISymbol method, int depth = 0)
    {
        method = method.Definition();
        if (!_known.TryGetValue(method, out (Alias, Alias)[]? found) && depth < MaxDepth && engine.Reads(method))
        {
            // A recursive call adds nothing.
            _known[method] = [];
            var aliases = new AliasFinder(engine, method);
            IEnumerable<IOperation> steps = engine.BodyOf(method).SelectMany(body => body.Descendants());
            _known[method] = found = [.. steps.SelectMany(step => At(step, aliases, depth)).Distinct().Take(MaxPerMethod)];
        }

        return found ?? [];
    }

    private static IEnumerable<(Alias, Alias)> Pairs(IEnumerable<Alias> places, IEnumerable<Alias> values) =>
        from place in places where place.IsItself from value in values select (place, value);

    /// <summary>A lazy query holds its source, and fetches the items each time it runs.</summary>
    private static IEnumerable<Alias> HeldBy(IOperation value, AliasFinder aliases) =>
        value.Unconverted() is IInvocationOperation { Type.Name: "IEnumerable" or "IOrderedEnumerable" } or ITranslatedQueryOperation
            ? aliases.Of(value).Where(alias => alias.IsView)
            : aliases.Of(value).Concat(aliases.Of((value.Unconverted() as IDelegateCreationOperation)?.Target.Receiver()));

    private IEnumerable<(Alias, Alias)> At(IOperation step, AliasFinder aliases, int depth) => step switch
    {
        IAssignmentOperation { Target: IMemberReferenceOperation or IArrayElementReferenceOperation } set =>
            Pairs(aliases.Of(set.Target), HeldBy(set.Value, aliases)),
        IInvocationOperation call when Mutators.Stores(call.TargetMethod) => Pairs(aliases.Of(call.Subject()), aliases.Variables.PutInBy(call)),
        IInvocationOperation call => In(aliases.Calls.RunBy(call)!, depth + 1)
            .SelectMany(inner => Pairs(aliases.Calls.AtCall(call, [inner.Place]), aliases.Calls.AtCall(call, [inner.Value]))),
        _ => [],
    };
}
