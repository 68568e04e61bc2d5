namespace Dike.Testing.Tests.Watches;

/// <summary>Reads a watch in the background.</summary>
internal sealed class Viewer<T>
{
    public Viewer(IAsyncEnumerable<T> watch) => Ended = ReadAsync(watch);

    public List<T> Seen { get; } = [];

    public Task Ended { get; }

    public Exception? Error => Ended.Exception?.InnerException;

    private async Task ReadAsync(IAsyncEnumerable<T> watch)
    {
        await foreach (T value in watch)
        {
            Seen.Add(value);
        }
    }
}
