using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>
/// Keeps the pauses of the garbage collector short where commands make them long. A collection of the young generations takes as long as there are new objects that live on, and the runtime
/// collects the more rarely the more of them do: commands that change a large state get pauses of 30 ms and more. So after a pause that was too long the pacer asks for the next collection after as many
/// slots as fit into half the limit, and then after a few more each time, until the runtime's own come first again. Used by whoever has the shard.
/// </summary>
/// <param name="limit">How long a pause should be at most; zero: never ask.</param>
/// <param name="collector">The process's collector.</param>
internal sealed class CollectionPacer(TimeSpan limit, ICollector collector)
{
    /// <summary>Fewer do not leave enough behind to explain a long pause: then it is the rest of the process that does.</summary>
    public const int LeastSlots = 256;

    /// <summary>The process works at least so many times as long as the last pause before it is asked for another: some pauses do not get shorter, however early they come.</summary>
    private const int WorkPerPause = 3;

    private const long NoBudget = int.MaxValue;

    private long _collections = collector.Collections;
    private long _learntFrom = collector.Last.Number;
    private long _slots;
    private long _budget = NoBudget;
    private long _notBeforeMs;

    /// <summary>So many slots have been applied.</summary>
    public void Count(long slots, long nowMs)
    {
        Invariant.Require(slots > 0, $"{slots} slots");
        if (limit == TimeSpan.Zero)
        {
            return;
        }

        _slots += slots;
        Learn(nowMs, wasAsked: false);
        if (_slots >= _budget && nowMs >= _notBeforeMs)
        {
            TimeSpan pause = collector.Collect();
            Learn(nowMs, wasAsked: true);

            // Also where the collector has made something else of it.
            _slots = 0;
            PutOff(nowMs, pause);
        }
    }

    private void PutOff(long nowMs, TimeSpan pause) => _notBeforeMs = Math.Max(_notBeforeMs, nowMs + (long)((1 + WorkPerPause) * pause.TotalMilliseconds));

    private void Learn(long nowMs, bool wasAsked)
    {
        if (collector.Collections == _collections)
        {
            return;
        }

        _collections = collector.Collections;
        (long number, TimeSpan pause, bool isThorough) = collector.Last;
        if (number == _learntFrom)
        {
            // It was one of the whole heap, which slots do not explain.
            return;
        }

        // Pauses for as many slots differ threefold, and it is the long ones that count: so down at once, and up slowly.
        if (pause > limit || wasAsked)
        {
            double fitting = _slots * (limit / 2 / TimeSpan.FromTicks(Math.Max(1, pause.Ticks)));
            _budget = (long)Math.Clamp(fitting, LeastSlots, Math.Min(wasAsked ? _budget + (_budget / 16) : _budget, NoBudget));
        }

        // A collection of generation 0 alone has left its survivors to a later one.
        (_learntFrom, _slots) = (number, isThorough ? 0 : _slots);
        PutOff(nowMs, pause);
    }
}
