namespace Dike.Benchmarks.LargeState;

/// <summary>One side of an order book, with a queue of orders per price. A price has about five orders at any size.</summary>
[StateMachine]
internal sealed partial class OrderBook
{
    private readonly StateSortedDictionary<decimal, Queue<Order>> _asks = [];
    private long _lastId;

    [Command]
    public void Fill(int count)
    {
        for (int index = 0; index < count; index++)
        {
            Place(PriceOf(index));
        }
    }

    /// <summary>Fills the best order, and places a new one deeper in the book.</summary>
    [Command]
    public long Trade(int depth)
    {
        (decimal best, Queue<Order> level) = _asks.Min;
        Order filled = level.Dequeue();
        if (level.Count == 0)
        {
            _asks.Remove(best);
        }

        Place(best + PriceOf(depth));
        return filled.Id;
    }

    [Query]
    public int Count() => _asks.Values.Sum(level => level.Count);

    private static decimal PriceOf(int depth) => depth / 5 * 0.01m;

    private void Place(decimal price)
    {
        if (!_asks.TryGetValue(price, out Queue<Order>? level))
        {
            _asks[price] = level = [];
        }

        level.Enqueue(new Order(++_lastId, 10));
    }

    internal sealed record Order(long Id, int Quantity);
}
