using System.ComponentModel;

namespace Dike;

/// <summary>What generated clients need for calls that have no answer, or several: one-way commands, and queries to all replicas of a key or to all partitions.</summary>
[EditorBrowsable(EditorBrowsableState.Advanced)]
public interface IRingChannel : IKeyListing
{
    /// <summary>Sends one command to the channel's key and does not wait. It is applied at most once.</summary>
    /// <typeparam name="TArguments">The arguments, as for <see cref="ICallChannel"/>.</typeparam>
    /// <param name="method">The command.</param>
    /// <param name="arguments">The arguments.</param>
    /// <param name="encode">Writes the arguments.</param>
    void SendOneWay<TArguments>(MethodContract method, TArguments arguments, Encode<TArguments> encode);

    /// <summary>Runs a query on the channel's key at every replica of its group.</summary>
    /// <typeparam name="TArguments">The arguments, as for <see cref="ICallChannel"/>.</typeparam>
    /// <typeparam name="TResult">The value's type.</typeparam>
    /// <param name="method">The query.</param>
    /// <param name="arguments">The arguments.</param>
    /// <param name="encode">Writes the arguments.</param>
    /// <param name="decode">Reads a value.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>One result for each member.</returns>
    Task<IReadOnlyList<ReplicaResult<TResult>>> ReadReplicasAsync<TArguments, TResult>(
        MethodContract method, TArguments arguments, Encode<TArguments> encode, Decode<TResult> decode, CancellationToken cancellationToken);

    /// <summary>Runs a query of a machine with one state per partition on every partition.</summary>
    /// <inheritdoc cref="ReadReplicasAsync" path="/*[self::param or self::typeparam]"/>
    /// <returns>One result for each partition, in order.</returns>
    Task<IReadOnlyList<PartitionResult<TResult>>> ReadPartitionsAsync<TArguments, TResult>(
        MethodContract method, TArguments arguments, Encode<TArguments> encode, Decode<TResult> decode, CancellationToken cancellationToken);

    /// <summary>Runs a query on every key that has a state.</summary>
    /// <inheritdoc cref="ReadReplicasAsync" path="/*[self::param or self::typeparam]"/>
    /// <returns>Keys and results, as <see cref="IKeyListing.KeysAsync"/> has them.</returns>
    IAsyncEnumerable<(string Key, TResult Result)> ReadKeysAsync<TArguments, TResult>(
        MethodContract method, TArguments arguments, Encode<TArguments> encode, Decode<TResult> decode, CancellationToken cancellationToken);

    /// <summary>Runs a query on each of the given keys.</summary>
    /// <typeparam name="TArguments">The arguments, as for <see cref="ICallChannel"/>.</typeparam>
    /// <typeparam name="TResult">The value's type.</typeparam>
    /// <param name="keys">The keys.</param>
    /// <param name="method">The query.</param>
    /// <param name="arguments">The arguments.</param>
    /// <param name="encode">Writes the arguments.</param>
    /// <param name="decode">Reads a value.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>One result for each key, in their order.</returns>
    /// <exception cref="ArgumentException">A key is null or invalid.</exception>
    /// <exception cref="PartitionsFailedException">A partition with some of the keys could not be read.</exception>
    /// <exception cref="NotSupportedException">The channel is a fake that does not implement it.</exception>
    Task<IReadOnlyList<DikeKeyResult<TResult>>> ReadManyAsync<TArguments, TResult>(
        IEnumerable<string> keys,
        MethodContract method,
        TArguments arguments,
        Encode<TArguments> encode,
        Decode<TResult> decode,
        CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{GetType()} does not read many keys. Implement {nameof(IRingChannel)}.{nameof(ReadManyAsync)}.");
}
