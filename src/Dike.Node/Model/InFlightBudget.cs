using Dike.Paxos;

namespace Dike.Node;

/// <summary>
/// The bytes of arguments of all commands that wait on a node, whatever group they are for. Each group counts what it holds in and out again; what would go beyond the limit is refused before it
/// gets a slot. Groups on several threads share it.
/// </summary>
/// <param name="maxBytes">The most bytes, unless a single command has more. 1 or more.</param>
internal sealed class InFlightBudget(long maxBytes)
{
    private long _bytes;

    /// <summary>The budget of a group that has its node to itself.</summary>
    public static InFlightBudget Unlimited => new(long.MaxValue);

    public long MaxBytes => maxBytes;

    public long Bytes => Volatile.Read(ref _bytes);

    public bool HasRoomFor(int bytes) => Bytes == 0 || bytes <= maxBytes - Bytes;

    /// <summary>It may pass the limit: the end of a transaction is admitted regardless.</summary>
    public void Take(int bytes) => Interlocked.Add(ref _bytes, bytes);

    public void Give(long bytes)
    {
        Invariant.Require(bytes >= 0 && bytes <= Bytes, $"{bytes} bytes less than {Bytes}");
        Interlocked.Add(ref _bytes, -bytes);
    }
}
