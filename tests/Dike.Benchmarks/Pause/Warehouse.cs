namespace Dike.Benchmarks.Pause;

/// <summary>One large state for a whole partition, which nothing can split.</summary>
[StateMachine(Scope = StateScope.Partition)]
public sealed partial class Warehouse
{
    private readonly List<byte[]> _shelves = [];
    private long _delivered;

    /// <summary>Makes the state larger.</summary>
    /// <returns>How many times that was done.</returns>
    [Command(Proven = true)]
    public Reply<int> Extend(int bytes)
    {
        _shelves.Add(new byte[bytes]);
        return _shelves.Count;
    }

    /// <summary>Takes something in without keeping it: the log grows, the state does not.</summary>
    /// <returns>How many bytes have come so far.</returns>
    [Command(Proven = true)]
    public Reply<long> Deliver(byte[] goods)
    {
        _delivered += goods.Length;
        return _delivered;
    }
}
