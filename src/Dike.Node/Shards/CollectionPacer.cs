using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>
/// Keeps the pauses of the garbage collector short where commands make them long. A collection of the young generations takes as long as there are new objects that live on, and the runtime
/// collects the more rarely the more of them do: commands that change a large state get pauses of 30 ms and more. So the pacer sees how long a collection took for how many slots, and asks for the next
/// one after as many slots as fit into the wanted pause. Where the runtime's own come earlier than that, it asks for none. Used by whoever has the shard.
/// </summary>
/// <param name="wanted">How long a pause should be at most; zero: never ask.</param>
/// <param name="collector">The process's collector.</param>
internal sealed class CollectionPacer(TimeSpan wanted, ICollector collector)
{
    /// <summary>Fewer do not leave enough behind to explain a long pause: then it is the rest of the process that does.</summary>
    public const int LeastSlots = 256;

    /// <summary>The process works at least so many times as long as the last pause before it is asked for another: some pauses do not get shorter, however early they come.</summary>
    public const int WorkPerPause = 3;

    private long _collections = collector.Collections;
    private long _slots;
    private long _budget = int.MaxValue;
    private long _notBeforeMs;

    /// <summary>So many slots are about to be applied.</summary>
    public void Count(long slots, long nowMs)
    {
        Invariant.Require(slots > 0, $"{slots} slots");
        if (wanted == TimeSpan.Zero)
        {
            return;
        }

        Learn(nowMs);
        if (_slots >= _budget && nowMs >= _notBeforeMs)
        {
            collector.Collect();
            Learn(nowMs);
        }

        _slots += slots;
    }

    private void Learn(long nowMs)
    {
        if (collector.Collections == _collections)
        {
            return;
        }

        _collections = collector.Collections;
        (TimeSpan pause, bool isThorough) = collector.Last;
        double fitting = _slots * (wanted / TimeSpan.FromTicks(Math.Max(1, pause.Ticks)));

        // Pauses for as many slots differ threefold, and it is the long ones that count: so down at once, and up slowly. A collection of generation 0 alone has left its survivors to a later one: a
        // short one proves nothing.
        long most = isThorough ? Math.Min(_budget + (_budget / 16), int.MaxValue) : _budget;
        _budget = (long)Math.Clamp(fitting, LeastSlots, most);
        _slots = isThorough ? 0 : _slots;
        _notBeforeMs = nowMs + (long)((1 + WorkPerPause) * pause.TotalMilliseconds);
    }
}
