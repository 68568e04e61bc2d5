using Dike.Node.Groups;

namespace Dike.Node.Shards;

/// <summary>
/// Runs the user's code for a share of the groups, in rounds. The node's loop lends it the groups that have work, and gets them back with
/// <see cref="RoundEnded"/>. Only <see cref="Run"/> is called off the loop.
/// </summary>
internal sealed class ApplyShard(int index, RunningHandler running)
{
    private Moment _now;
    private bool _isDue;

    public int Index => index;

    public RunningHandler Running => running;

    /// <summary>The groups for the next round.</summary>
    public List<GroupHost> Waiting { get; } = [];

    /// <summary>The groups of the current round.</summary>
    public List<GroupHost> Lent { get; } = [];

    /// <summary>When the current round began.</summary>
    public long SinceMs => _now.MonotonicMs;

    /// <summary>How long it has run. Ticks are counted, so that a pause of the whole process is not blamed on a handler.</summary>
    public int Ticks { get; set; }

    /// <summary>Whether it has run for longer than the election timeout. All groups of the shard then count as down on this node.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>The requests that its groups hold, and the bytes of their arguments.</summary>
    public (int Count, long Bytes) Held { get; set; }

    public string BlockedReason { get; } = $"Shard {index} has been running handlers for longer than the election timeout.";

    public void Begin(in Moment now) => (_now, _isDue, Ticks) = (now, true, 0);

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
