namespace Dike;

/// <summary>
/// What one replica answered to a query for all replicas of a key, or why it did not. All answer at one read index or behind it: each has every command that was acknowledged before the call.
/// Hashes of equal slots are equal unless a replica is wrong; those of different slots also differ if a command has changed the key in between.
/// </summary>
/// <typeparam name="T">The value's type.</typeparam>
public sealed class ReplicaResult<T>
{
    /// <summary>An answer.</summary>
    /// <param name="node">The replica's node.</param>
    /// <param name="slot">The last slot that it had applied.</param>
    /// <param name="stateHash">The hash of the key's state.</param>
    /// <param name="value">The value.</param>
    public ReplicaResult(string node, long slot, string stateHash, T value) => (Node, Slot, StateHash, Value) = (node, slot, stateHash, value);

    /// <summary>A replica that did not answer.</summary>
    /// <param name="node">The replica's node.</param>
    /// <param name="error">Why not.</param>
    public ReplicaResult(string node, DikeException error) => (Node, Error, Value) = (node, error, default!);

    /// <summary>The replica's node.</summary>
    public string Node { get; }

    /// <summary>The last slot that it had applied; null if it did not answer.</summary>
    public long? Slot { get; }

    /// <summary>XxHash128 of the key's exported state, in hexadecimal; null if it did not answer.</summary>
    public string? StateHash { get; }

    /// <summary>Why it did not answer, or null.</summary>
    public DikeException? Error { get; }

    /// <summary>Whether it answered. One that did not is equal to none.</summary>
    public bool IsCompared => Error is null;

    /// <summary>The value.</summary>
    /// <exception cref="DikeException">There is none: <see cref="Error"/>.</exception>
    public T Value => Error is null ? field : throw Error;
}
