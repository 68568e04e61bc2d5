using System.ComponentModel;
using System.Runtime.CompilerServices;
using Dike.Client;

namespace Dike;

/// <summary>What the generated look-ups of a <see cref="DikeUniqueAttribute"/> call.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DikeUniqueChannel
{
    private static readonly MethodContract Lookup = new(0, "Owner", IsQuery: true, Consistency.Linearizable, "");

    /// <summary>Finds the key that holds a value.</summary>
    /// <param name="channel">The channel of the generated client.</param>
    /// <param name="rule">The name of the rule.</param>
    /// <param name="values">One for each of its members.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>That key, or null.</returns>
    public static async Task<string?> OwnerAsync(ICallChannel channel, string rule, object?[] values, CancellationToken cancellationToken)
    {
        (KeyChannel own, UniqueRule declared) = Find(channel, rule);
        KeyedRequest request = own.RequestOf(Lookup, default) with { Schema = null };
        return (await FindOwnerAsync(own.Shell, request, declared, values, runsQuery: false, cancellationToken).ConfigureAwait(false))?.Key;
    }

    /// <summary>Lists the values that several keys had before the rule was declared, and still have.</summary>
    /// <param name="channel">The channel of the generated client.</param>
    /// <param name="rule">The name of the rule.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>For each such value, its keys in ordinal order.</returns>
    public static async IAsyncEnumerable<IReadOnlyList<string>> DuplicatesAsync(
        ICallChannel channel, string rule, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (KeyChannel own, UniqueRule declared) = Find(channel, rule);
        KeyedRequest request = own.RequestOf(Lookup, default);
        var calls = new UniqueCalls(own.Shell, request.Timeout, cancellationToken);
        RingRoute ring = await calls.RingAsync(request.Ring, request.Machine).ConfigureAwait(false);
        await own.Shell.Readiness.WaitAsync(calls, ring, declared.Wide).ConfigureAwait(false);
        await foreach (string[] keys in new DuplicateSearch(calls, ring, declared.Name).ListAsync().ConfigureAwait(false))
        {
            yield return keys;
        }
    }

    /// <inheritdoc cref="OwnerLookup.RunAsync"/>
    internal static async Task<DikeKeyResult<ReadOnlyMemory<byte>>?> FindOwnerAsync(
        ClientShell shell, KeyedRequest request, UniqueRule rule, object?[] values, bool runsQuery, CancellationToken cancellationToken)
    {
        if (values.Any(value => value is DateTime { Kind: DateTimeKind.Local }))
        {
            throw new ArgumentException("A DateTime of kind Local depends on the host, so pass one of kind Utc. Nothing was sent.", nameof(values));
        }

        // At a level at which this is no value, no key has claimed it.
        if (rule.Wide.HashOf(values) is not { } hash)
        {
            return null;
        }

        var calls = new UniqueCalls(shell, request.Timeout, cancellationToken);
        return await new OwnerLookup(calls, request, rule.For(values), hash, runsQuery).RunAsync().ConfigureAwait(false);
    }

    internal static (KeyChannel Channel, UniqueRule Rule) Find(ICallChannel channel, string rule) => channel is KeyChannel own
        ? (own, own.Machine.UniqueRules.First(one => one.Name == rule))
        : throw new NotSupportedException($"{channel?.GetType()} has no unique values. Return a fake of the generated interface from Get.");
}
