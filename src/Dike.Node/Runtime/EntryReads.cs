using Dike.Node.Shards;

namespace Dike.Node.Runtime;

/// <summary>Reads from the log store for the shard, off the shard's thread and one after the other: whoever catches up reads on where it was, and leaves the disk to commands in between.</summary>
internal sealed class EntryReads(ShardQueue queue, TaskScheduler scheduler, Action<Exception> onFailed)
{
    private Task _last = Task.CompletedTask;

    /// <inheritdoc cref="ShardSetup.RunAside"/>
    public void Run(Func<ShardInput> read) =>
        _last = _last.ContinueWith(_ => Do(read), CancellationToken.None, TaskContinuationOptions.None, scheduler);

    /// <summary>Call when the shard has ended, and before the store is closed.</summary>
    public Task EndAsync() => _last;

    private void Do(Func<ShardInput> read)
    {
        try
        {
            queue.Post(read());
        }
#pragma warning disable CA1031 // A disk that fails is an answer. This is a fault of the store itself, and nobody else would hear of it.
        catch (Exception error)
#pragma warning restore CA1031
        {
            onFailed(error);
        }
    }
}
