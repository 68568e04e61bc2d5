using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Order;

/// <summary>A place where the order of items comes through.</summary>
/// <param name="Steps">The way there, through helpers.</param>
/// <param name="IsSearch">Whether one item is picked that there may be only once; then it is the same one everywhere.</param>
/// <param name="IsInResult">Whether the items are only returned.</param>
internal sealed record ShownOrder(ImmutableArray<Step> Steps, bool IsSearch, bool IsInResult)
{
    /// <summary>The parameter, a list, in which they are returned.</summary>
    public IParameterSymbol? Output { get; init; }

    /// <summary>What to do, if there is more to say than for any search.</summary>
    public string? Advice { get; init; }

    /// <summary>The order shows in the array of a priority queue.</summary>
    public ShownOrder InLayout() => this with
    {
        IsSearch = true,
        Advice = "the layout of a PriorityQueue follows the order of insertion, even with unique priorities; "
            + "OrderBy on the key first, or use a SortedSet",
    };

    public static ShownOrder At(IOperation site, bool isSearch = false, bool isInResult = false) => new([new Step(null, site.Syntax)], isSearch, isInResult);

    public static ShownOrder? Worst(IEnumerable<ShownOrder?> all) =>
        all.Aggregate((ShownOrder?)null, static (worst, one) => worst is null || (one is not null && (one.IsInResult, one.IsSearch).CompareTo((worst.IsInResult, worst.IsSearch)) < 0) ? one : worst);

    public ShownOrder Behind(IOperation call) => this with { Steps = Steps.Insert(0, new Step(call.Symbol(), call.Syntax)) };

    /// <summary>The last step stays the collection, where a fix sorts it.</summary>
    public Finding Of(Finding source) =>
        source with
        {
            Advice = Advice ?? (IsSearch ? "several items may match or rank the same; OrderBy on the key first, or use Single" : source.Advice),
            Steps = Steps.AddRange(source.Steps),
            IsInResult = IsInResult,
            IsInArgument = Output is not null,
        };
}
