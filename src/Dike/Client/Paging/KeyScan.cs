namespace Dike.Client;

/// <summary>A scan that has not begun, and can be read whole or by range.</summary>
internal sealed class KeyScan<T>(IAsyncEnumerable<T> all, string prefix, Func<KeyRange, CancellationToken, Task<PageMerge<T>>> read)
    : IAsyncEnumerable<T>
{
    public string Prefix => prefix;

    public Task<PageMerge<T>> ReadAsync(KeyRange range, CancellationToken cancellationToken) => read(range, cancellationToken);

    public IAsyncEnumerator<T> GetAsyncEnumerator(CancellationToken cancellationToken = default) => all.GetAsyncEnumerator(cancellationToken);
}
