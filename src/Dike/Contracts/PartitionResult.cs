namespace Dike;

/// <summary>What one partition answered to a query for all of them, or why it did not.</summary>
/// <typeparam name="T">The value's type.</typeparam>
public sealed class PartitionResult<T>
{
    /// <summary>An answer.</summary>
    /// <param name="partition">The partition, from 0.</param>
    /// <param name="value">The value.</param>
    public PartitionResult(int partition, T value) => (Partition, Value) = (partition, value);

    /// <summary>A failure.</summary>
    /// <param name="partition">The partition, from 0.</param>
    /// <param name="error">Why there is no value.</param>
    public PartitionResult(int partition, DikeException error) => (Partition, Error, Value) = (partition, error, default!);

    /// <summary>The partition, from 0.</summary>
    public int Partition { get; }

    /// <summary>Why there is no value; null if there is one.</summary>
    public DikeException? Error { get; }

    /// <summary>The value.</summary>
    /// <exception cref="DikeException">There is none: <see cref="Error"/>.</exception>
    public T Value => Error is null ? field : throw Error;
}
