using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Client;

/// <summary>The answer to <see cref="UniqueTopic.Values"/>.</summary>
/// <param name="Values">In the order of their keys.</param>
/// <param name="Last">The key after which the next page begins, or empty at the end.</param>
internal sealed record ValuePage(ImmutableArray<UniqueValue> Values, string Last)
{
    public static async Task<ValuePage> ReadAsync(UniqueCalls calls, RingRoute ring, int partition, UniqueQuestion question) => Payloads.Decode(
        await calls.AskAsync(ring, "*", question, partition).ConfigureAwait(false),
        static (ref reader) => new ValuePage(reader.List(UniqueValue.Read), reader.String(KeyRing.MaxKeyBytes)));

    /// <summary>Scans a ring for all values of a rule, or for one.</summary>
    public static IAsyncEnumerable<ValuePage> ReadAllAsync(UniqueCalls calls, RingRoute ring, string rule, string hash = "") =>
        RingWalk.PagesAsync<ValuePage>(calls, ring, async (own, place) =>
        {
            // A partition without the rule holds no values. It claims them again if it gets the rule.
            if (place.After.Length == 0 && !await HasRuleAsync(own, place, rule).ConfigureAwait(false))
            {
                return (new ValuePage([], ""), null);
            }

            var question = new UniqueQuestion(UniqueTopic.Values, rule) { Hash = hash, After = place.After };
            ValuePage page = await ReadAsync(own, place.Ring, place.Partition, question).ConfigureAwait(false);
            return (page, page.Last.Length > 0 ? page.Last : null);
        });

    private static async Task<bool> HasRuleAsync(UniqueCalls calls, WalkPlace place, string rule)
    {
        var question = new UniqueQuestion(UniqueTopic.Holding, rule);
        return Payloads.Decode(await calls.AskAsync(place.Ring, "*", question, place.Partition).ConfigureAwait(false), UniqueHolding.Read).HasRule;
    }
}
