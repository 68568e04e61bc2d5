using Dike.Node.Groups;
using Dike.Node.Replicated;

namespace Dike.Node.Shards;

/// <summary>
/// Runs the user's code for a share of the groups, in rounds. The node's loop lends it the groups that have work, and gets them back with
/// <see cref="RoundEnded"/>. Only <see cref="Run"/> is called off the loop.
/// </summary>
internal sealed class ApplyShard(int index, RunningHandler running)
{
    /// <summary>In election timeouts. It bounds the inputs that are held for a shard that cannot keep up.</summary>
    public const int LongestRound = 10;

    private Moment _now;
    private long _handler;
    private int _ticks;
    private int _progressAt;
    private bool _isDue;

    public int Index => index;

    public RunningHandler Running => running;

    /// <summary>The groups for the next round.</summary>
    public List<GroupHost> Waiting { get; } = [];

    /// <summary>The groups of the current round.</summary>
    public List<GroupHost> Lent { get; } = [];

    /// <summary>When the current round began.</summary>
    public long SinceMs => _now.MonotonicMs;

    /// <summary>Whether that round is overdue. All groups of the shard then count as down on this node.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>The requests that its groups hold, and the bytes of their arguments.</summary>
    public (int Count, long Bytes) Held { get; set; }

    public string BlockedReason { get; } =
        $"Shard {index} has been running handlers for longer than the election timeout. If that lasts, event 2407 in the log names the handler.";

    /// <summary>The procedure, or else the handler, that its thread is in. Null if there is none.</summary>
    public HandlerCall? FindHandler() => running.Procedure.Find(running.Procedure.Number) ?? running.Find(running.Number);

    public void Begin(in Moment now) => (_now, _isDue, _ticks, _progressAt) = (now, true, 0, 0);

    /// <summary>Counts a tick of the round. A clock would blame a pause of the whole process on a handler.</summary>
    /// <returns>Whether the round is overdue. One that gets from handler to handler is only busy, and another leader would be too.</returns>
    public bool Tick(int timeoutTicks)
    {
        long handler = running.Number;
        _progressAt = handler == _handler ? _progressAt : _ticks;
        _handler = handler;
        _ticks++;
        return _ticks - _progressAt > timeoutTicks || _ticks > LongestRound * timeoutTicks;
    }

    /// <summary>Runs the round, unless it has run.</summary>
    public void Run()
    {
        if (!_isDue)
        {
            return;
        }

        _isDue = false;
        running.IsAllowed = true;
        foreach (GroupHost host in Lent)
        {
            host.Loan!.Run(_now);
        }

        running.IsAllowed = false;
    }
}

/// <summary>A shard gives its groups back. A host without threads posts this without running the round, and the loop runs it then.</summary>
internal sealed record RoundEnded(ApplyShard Shard) : ShardInput;
