namespace Dike;

/// <summary>
/// The keys of a ring that have a state: those that a command has changed and none has forgotten since. Partitions are read one by one, each with the consistency of the options, not all at one moment.
/// </summary>
public interface IKeyListing
{
    /// <summary>Lists keys, partition by partition, and within each in ordinal order. A key that is there all the while comes exactly once.</summary>
    /// <param name="prefix">What the keys begin with; empty for all. Up to 512 bytes of UTF-8.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The keys.</returns>
    /// <exception cref="PartitionsFailedException">Some partitions could not be read; thrown behind the keys of all others.</exception>
    IAsyncEnumerable<string> KeysAsync(string prefix = "", CancellationToken cancellationToken = default);

    /// <summary>Counts the keys.</summary>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>Their number.</returns>
    /// <exception cref="PartitionsFailedException">Some partitions could not be read.</exception>
    Task<long> CountAsync(CancellationToken cancellationToken = default);
}
