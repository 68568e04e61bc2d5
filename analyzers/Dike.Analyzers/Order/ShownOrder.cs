using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Order;

/// <summary>A use of items in hash order that is none of the safe forms.</summary>
/// <param name="Steps">The way there, through helpers.</param>
/// <param name="Why">What could not be proven, as the message says it.</param>
internal sealed record ShownOrder(ImmutableArray<Step> Steps, string Why)
{
    public const string Unproven = "this use is not proven to be the same in every order";

    /// <summary>The items, if the body only returns them. Then its callers are checked instead.</summary>
    public Items? Returned { get; init; }

    public static ShownOrder At(IOperation site, string why = Unproven) => new([new Step(null, site.Syntax)], why);

    /// <summary>The first use that is no return, or else all returns as one.</summary>
    public static ShownOrder? Worst(IEnumerable<ShownOrder?> all)
    {
        ShownOrder? returns = null;
        foreach (ShownOrder one in all.OfType<ShownOrder>())
        {
            if (one.Returned is not { } items)
            {
                return one;
            }

            returns = returns?.Returned is { } earlier && earlier != items
                ? returns with { Returned = (items with { Reads = items.Reads.Union(earlier.Reads) }).Rekeyed() }
                : returns ?? one;
        }

        return returns;
    }

    public ShownOrder Behind(IOperation call) => this with { Steps = Steps.Insert(0, new Step(call.Symbol(), call.Syntax)) };

    /// <summary>The last step stays the collection, where a fix sorts it.</summary>
    public Finding Of(Finding source) => source with
    {
        Advice = source.IsInResult ? source.Advice : $"{Why}; {source.Advice}",
        Steps = Steps.AddRange(source.Steps),
        IsInResult = Returned is not null,
    };
}
