using Dike.Node.Groups;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>The node stops as planned: its groups stop applying, and save their states.</summary>
/// <param name="Done">Called on the shard's thread when they have.</param>
internal sealed record SaveAsked(Action Done) : ShardInput;

/// <summary>Paces the <see cref="RestingSnapshot"/>s of a node, so that their cost does not grow with its groups. Owned by the shard.</summary>
internal sealed class RestingSnapshots(ShardSetup setup, GroupTable groups)
{
    private const int LooksPerTick = 32;

    /// <summary>What quiet groups may write in a tick on average, and the least that a snapshot counts for.</summary>
    private const long BytesPerTick = 64 << 10;

    /// <summary>The largest burst, and so the largest group that is saved when it goes quiet.</summary>
    private const long MostBytes = 4 << 20;

    /// <summary>Each may hold 4 MiB that the disk has not taken yet.</summary>
    private const int MostAtOnce = 64;

    private readonly List<GroupHost> _saving = [];
    private Queue<GroupHost> _unsaved = [];
    private long _budget = MostBytes;
    private int _next;
    private Action? _onSaved;

    public bool IsStopping => _onSaved is not null;

    public void Stop(Action done) => _onSaved = done;

    public void Tick(in Moment now)
    {
        _budget = Math.Min(MostBytes, _budget + BytesPerTick);
        for (int looks = Math.Min(LooksPerTick, groups.All.Count); looks > 0; looks--)
        {
            _next = (_next + 1) % groups.All.Count;
            if (groups.All[_next] is { IsHalted: false, IsBusy: false } host)
            {
                Look(host, now);
            }
        }
    }

    /// <summary>Drives a stop. The directory has nothing to save, but while it replays its log, other groups may not be open yet.</summary>
    public void Advance(Moment now)
    {
        Invariant.Require(_onSaved is not null, "the node does not stop");
        _saving.RemoveAll(host => Save(host, now));
        if (_saving.Count + _unsaved.Count == 0)
        {
            _unsaved = new Queue<GroupHost>(groups.All.Where(host => !IsDone(host)));
        }

        while (_saving.Count < MostAtOnce && _unsaved.TryDequeue(out GroupHost? host))
        {
            if (!Save(host, now))
            {
                _saving.Add(host);
            }
        }

        if (_saving.Count == 0 && groups.All.All(IsDone))
        {
            _onSaved();
            _onSaved = null;
        }
    }

    /// <returns>Whether the group is done.</returns>
    private static bool Save(GroupHost host, in Moment now)
    {
        // One that is writing needs no step, and a turn must not cost a step of each.
        if (!host.IsBusy && !host.Core.Log.Resting.IsWriting)
        {
            host.Step(static (core, _, moment, outputs) => core.Log.Resting.Stop(moment.MonotonicMs, outputs), 0, now);
        }

        return IsDone(host);
    }

    private static bool IsDone(GroupHost host) => host.IsHalted || host.Summary.HasRested || (host.IsBlocked && !host.Summary.IsTakingSnapshot);

    private void Look(GroupHost host, in Moment now)
    {
        RestingSnapshot resting = host.Core.Log.Resting;
        if (host.Core.Log.OwesRevision)
        {
            host.Touch();
        }
        else if (setup.SavesAtRest && resting.IsDue(now.MonotonicMs) && resting.Bytes <= MostBytes && _budget > 0 && setup.Store.Shortage is null)
        {
            _budget -= Math.Max(BytesPerTick, resting.Bytes);
            host.Step(static (core, _, _, outputs) => core.Log.Resting.Take(outputs), 0, now);
        }
    }
}
