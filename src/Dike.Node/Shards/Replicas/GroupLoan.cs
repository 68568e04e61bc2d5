using Dike.Node.Groups;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>Passes one group between the node's loop and its apply shard. Exactly one of the two has the core at any time.</summary>
internal sealed class GroupLoan(ApplyShard shard, RingCore core, GroupOutputs outputs)
{
    private Slot _applied;
    private FollowerPace _pace;
    private bool _runsTimers;
    private Exception? _failure;

    public ApplyShard Shard => shard;

    /// <summary>Whether it is in <see cref="ApplyShard.Waiting"/>.</summary>
    public bool IsWaiting { get; set; }

    /// <summary>Whether the shard has the core and the outputs.</summary>
    public bool IsOut { get; private set; }

    /// <summary>A step that the shard must run before any other. Without one, the shard ends the group's turn.</summary>
    public Action<RingCore, Moment, GroupOutputs>? Step { get; set; }

    /// <summary>What arrived while the group was busy, in order.</summary>
    public List<HeldInput> Held { get; set; } = [];

    public bool OwesTick { get; set; }

    /// <summary>Whether the next round can do without the group. Its next step puts it in line again.</summary>
    public bool CanWait(long? vote, long nowMs) =>
        Step is null && core.Log.IsPassiveFollower && _pace.CanWait(core.Log.Replica.Decided, core.AppliedRing.Applied, vote, nowMs);

    public void EndWait() => _pace.IsOverdue = true;

    public void Lend(bool runsTimers)
    {
        _applied = core.AppliedRing.Applied;
        _runsTimers = runsTimers;
        IsOut = true;
    }

    /// <summary>Called on the shard's thread.</summary>
    public void Run(in Moment now)
    {
        (outputs.AppliesLater, outputs.DefersUserCode, outputs.NeedsShard, outputs.IsSuspended) = (false, false, false, false);
        TimeSpan start = shard.Running.PreciseNow;
        try
        {
            if (Step is { } step)
            {
                step(core, now, outputs);
            }
            else
            {
                core.Log.EndTurn(now, outputs, _runsTimers);
            }

            _pace.OnApplied(core.AppliedRing.Applied.Value - _applied.Value, shard.Running.PreciseNow - start);
        }
#pragma warning disable CA1031 // The loop treats it like a failure of one of its own steps.
        catch (Exception error)
#pragma warning restore CA1031
        {
            _failure = error;
        }
    }

    /// <returns>What the group threw, or null.</returns>
    public Exception? TakeBack()
    {
        (IsOut, Step) = (false, null);
        return _failure;
    }
}

/// <summary>A request or an action that waits for a busy group.</summary>
internal readonly record struct HeldInput(ShardInput? Request, Action<Moment>? Action, long SinceMs);
