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
}
