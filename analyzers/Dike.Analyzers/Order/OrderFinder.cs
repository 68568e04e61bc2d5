using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>Finds the values of one body that come in no order: hash collections, and what helpers make of them and return. <see cref="OrderTrail"/> says whether it matters.</summary>
/// <param name="engine">The engine.</param>
/// <param name="aliases">Those of the body.</param>
/// <param name="ordered">A parameter of it that a caller gives an <c>OrderedDictionary</c>.</param>
internal sealed class OrderFinder(DeterminismEngine engine, AliasFinder aliases, IParameterSymbol? ordered = null)
{
    private readonly OrderedTables _tables = new(ordered);

    public void Add(IOperation operation, MemberSummary summary)
    {
        foreach ((Finding finding, Alias? collection, _) in Find(operation))
        {
            if (collection is null)
            {
                summary.Findings.Add(finding);
            }
            else
            {
                summary.Effects.Add(new Effect(EffectKind.Order, collection, finding.Steps[0], operation, finding));
            }
        }
    }

    private IEnumerable<Unordered> Find(IOperation operation)
    {
        bool mayHaveItems = operation.Kind is OperationKind.Invocation
            || (operation.Kind is OperationKind.FieldReference or OperationKind.PropertyReference or OperationKind.LocalReference or OperationKind.ParameterReference or OperationKind.ArrayElementReference
                && !Mutability.IsPlain(operation.Type));
        if (!mayHaveItems || operation.Type is not { } declared || IsOnlyLookedUp(operation))
        {
            return [];
        }

        // A read-only face does not change what is behind it.
        ITypeSymbol? type = SequenceTypes.PromisesNoOrder(declared) ? aliases.Of(operation).FirstOrDefault(alias => alias.IsItself)?.Hops.LastOrDefault()?.Type : declared;
        if (!IsFollowedFromItsOrigin(operation) && engine.Catalogue.OfType(type) is { } row && SequenceTypes.OrderOf(type!, row.Condition) is { } order)
        {
            return OfCollection(operation, row, order);
        }

        if (SequenceTypes.PromisesNoOrder(declared) && HiddenHashes.Behind(operation, engine) is { } hidden)
        {
            return OfCollection(operation, hidden, Condition.ByProcess);
        }

        // A restore keeps the layout of a stored heap, but rebuilds a transient one in another order.
        if (operation.Parent.Symbol()?.Name == "UnorderedItems" && operation.Symbol()?.IsTransient() == true
            && engine.Catalogue.OfType(type) is { } heap)
        {
            CatalogueRow rebuilt = heap with { Verdict = Verdict.Error, Advice = "a restore changes its layout; sort UnorderedItems first" };
            return OfCollection(operation, rebuilt, Condition.ByHistory);
        }

        return MakerOf(operation)?.Definition() is { } helper && engine.Catalogue.Find(helper) is null ? OfResult(operation, helper) : [];
    }

    /// <summary>Behind an immutable interface may be a sorted collection, unless a caller has sent it.</summary>
    private bool IsFollowedFromItsOrigin(IOperation value) => value.Type is { TypeKind: TypeKind.Interface, Name: "IImmutableSet" or "IImmutableDictionary" } && value.Symbol() switch
    {
        IParameterSymbol parameter => !engine.Types.IsHandler(parameter.ContainingSymbol),
        IMethodSymbol method => !method.IsOfFramework() || value.Receiver() is not { } changed || IsFollowedFromItsOrigin(changed),
        var other => other is ILocalSymbol or { IsStatic: true },
    };

    /// <summary>Most uses of a collection, which spares them the trail.</summary>
    private static bool IsOnlyLookedUp(IOperation value) =>
        value.Parent is IPropertyReferenceOperation { Property.Name: "Count" } or IInvocationOperation { TargetMethod.Name: "TryGetValue" or "ContainsKey" or "Contains" or "Add" or "Remove" }
        && value.Parent.Symbol()!.IsOfFramework();

    /// <summary>What a handler makes itself, or gets as an argument, has the same history on every replica.</summary>
    private IEnumerable<Unordered> OfCollection(IOperation value, CatalogueRow row, Condition order)
    {
        if ((order != Condition.ByProcess && !Array.Exists(aliases.Of(value), alias => alias.IsItself)) || Followed(value, null) is not { } shown)
        {
            return [];
        }

        Finding finding = shown.Of(new Finding(row, new Step(value.Name(), value.Syntax)));
        return order == Condition.ByProcess ? [new(finding, null, shown.Output)] : aliases.Of(value).Where(alias => alias.IsItself).Select(alias => new Unordered(finding, alias, shown.Output));
    }

    private IEnumerable<Unordered> OfResult(IOperation value, ISymbol helper) =>
        from table in _tables.GivenBy(value).DefaultIfEmpty()
        from returned in aliases.Calls.Inquiry.Ask(table ?? helper, [], inner => ReturnedBy(helper, table, inner))
        from collection in returned.Collection is not { } inner ? [null]
            : (helper.Name == "GetEnumerator" ? aliases.Of(value).Select(owner => owner.Then(inner)) : aliases.Calls.AtCall(value, [inner]).Cast<Alias?>()).Where(alias => alias is { IsItself: true })
        let shown = Followed(value, returned.Output)
        where shown is not null
        select new Unordered(shown.Of(returned.Finding with { Steps = returned.Finding.Steps.Insert(0, new Step(value.Name(), value.Syntax)) }), collection, shown.Output);

    private ShownOrder? Followed(IOperation value, IParameterSymbol? output) =>
        new OrderTrail(engine, aliases, new OrderedTables(ordered)).Leaving(new ShownOrder([], IsSearch: false, IsInResult: true) { Output = output }, value);

    /// <summary>The method that gives the items: the enumerator of a collection of the project's own, or what has returned them.</summary>
    private IMethodSymbol? MakerOf(IOperation value) => engine.Reads(value.Type!) && !SequenceTypes.WrapsAList(value.Type)
        ? value.Parent is IConversionOperation or ISpreadOperation ? value.Type!.Parameterless("GetEnumerator") : null
        : aliases.Calls.RunBy(value) is { } method && !method.IsOfFramework()
            && (SequenceTypes.IsCollection(value.Type) || SequenceTypes.WrapsAList(value.Type) || _tables.GivenBy(value).Length > 0
                || method.Parameters.Append(method.ContainingType.ExtensionParameter).Any(list => SequenceTypes.KeepsOrderOfArrival(list?.Type))) ? method : null;

    private Unordered[] ReturnedBy(ISymbol helper, IParameterSymbol? table, Inquiry inquiry)
    {
        if (!engine.Reads(helper))
        {
            MemberSummary facts = engine.NodeOf(Callee.Of(helper)).Summary;
            return [.. facts.Effects.Select(one => new Unordered(one.Finding!, one.Target)).Concat(facts.Findings.Select(one => new Unordered(one, null))).Where(one => one.Finding.IsInResult)];
        }

        var inner = new OrderFinder(engine, new AliasFinder(engine, helper, inquiry), table);
        return [.. engine.BodyOf(helper).SelectMany(body => body.Descendants()).SelectMany(inner.Find).Where(one => one.Finding.IsInResult).GroupBy(one => (one.Collection, one.Output?.Name)).Select(same => same.First()).Take(8)];
    }

    /// <param name="Finding">What to say, with the way to the collection.</param>
    /// <param name="Collection">What must be state for it to be a fault; null if it is one anyway.</param>
    /// <param name="Output">The parameter in which a helper gives the items back; null for its result.</param>
    private sealed record Unordered(Finding Finding, Alias? Collection, IParameterSymbol? Output = null);
}
