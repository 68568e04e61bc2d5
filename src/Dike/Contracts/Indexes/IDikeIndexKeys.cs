namespace Dike;

/// <summary>The keys that a look-up in a <see cref="StateIndexAttribute">state index</see> matches. Each call reads them anew.</summary>
public interface IDikeIndexKeys
{
    /// <summary>
    /// Lists the keys by their indexed values, and then by key. A loop meets each key once, even if it changes them. Between pages, a key whose
    /// values change can come twice or not at all.
    /// </summary>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The keys, which can also be read page by page.</returns>
    /// <exception cref="PartitionsFailedException">A partition could not be read, or is still building the index.</exception>
    IAsyncEnumerable<string> KeysAsync(CancellationToken cancellationToken = default);

    /// <summary>Counts the keys. It runs no query.</summary>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>Their number.</returns>
    /// <exception cref="PartitionsFailedException">A partition could not be read, or is still building the index.</exception>
    Task<long> CountAsync(CancellationToken cancellationToken = default);
}
