using System.Runtime.CompilerServices;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Sends one query to the partitions of a ring.</summary>
internal class PartitionCalls(ClientShell shell)
{
    /// <summary>So many partitions are asked at once: a ring may have as many as a client may have calls in flight.</summary>
    private const int Window = 64;

    protected ClientShell Shell => shell;

    /// <summary>
    /// Reads by the routes that the client has, which saves a round trip. If the ring has been replaced meanwhile, it reads again by a node's routes.
    /// </summary>
    public async Task<T> ReadRingAsync<T>(KeyedRequest request, Func<RingRoute, Task<T>> read, CancellationToken cancellationToken)
    {
        if (shell.ReachableRing(request.Ring) is { } known && known.Machine == request.Machine)
        {
            try
            {
                return await read(known).ConfigureAwait(false);
            }
            catch (PartitionsFailedException) when (!known.HasLayoutOf(shell.Ring(request.Ring)))
            {
                // Nothing of this attempt has reached the caller.
            }
        }

        return await ReadCurrentRingAsync(request, read, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads by a node's routes, and again if the ring is split meanwhile.</summary>
    public async Task<T> ReadCurrentRingAsync<T>(KeyedRequest request, Func<RingRoute, Task<T>> read, CancellationToken cancellationToken)
    {
        while (true)
        {
            RingRoute ring = await RingChannel.RingAsync(shell, request, cancellationToken).ConfigureAwait(false);
            try
            {
                return await read(ring).ConfigureAwait(false);
            }
            catch (PartitionsFailedException) when (shell.Ring(ring.Name)?.WasSplitFrom(ring) == true)
            {
                // Nothing of this attempt has reached the caller.
            }
        }
    }

    /// <summary>Asks all partitions, the leaders or as few nodes as will do, and gives their answers in order.</summary>
    public async IAsyncEnumerable<PartitionResult<T>> AskAllAsync<T>(
        KeyedRequest request, RingRoute ring, Scan? scan, Func<ReadOnlyMemory<byte>, T> read,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string?[] nodes = request.Consistency == Consistency.Stale ? NodeCover.Of(ring) : new string?[ring.Partitions.Length];
        int window = Math.Clamp(shell.Settings.MaxInFlight / 2, 1, Window);
        var asked = new Queue<Task<PartitionResult<T>>>();
        for (int next = 0; next < nodes.Length || asked.Count > 0;)
        {
            for (; next < nodes.Length && asked.Count < window; next++)
            {
                asked.Enqueue(AskPartitionAsync(request, new Aim(scan, next, nodes[next]) { Ring = ring }, read, cancellationToken));
            }

            yield return await asked.Dequeue().ConfigureAwait(false);
        }
    }

    public async Task<PartitionResult<T>> AskPartitionAsync<T>(
        KeyedRequest request, Aim aim, Func<ReadOnlyMemory<byte>, T> read, CancellationToken cancellationToken)
    {
        try
        {
            var answer = (CallResult)await shell.CallAsync(request with { Aim = aim }, cancellationToken).ConfigureAwait(false);
            return new PartitionResult<T>(aim.Partition!.Value, read(answer.Value));
        }
        catch (DikeException error)
        {
            return new PartitionResult<T>(aim.Partition!.Value, error);
        }
    }

    public async Task<CallResult> AskAsync(KeyedRequest request, Aim aim, CancellationToken cancellationToken) =>
        (CallResult)await shell.CallAsync(request with { Aim = aim }, cancellationToken).ConfigureAwait(false);
}
