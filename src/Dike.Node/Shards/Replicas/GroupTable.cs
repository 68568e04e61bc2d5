using Dike.Node.Groups;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>The groups that have a replica on this node, in the order in which they were opened. Owned by the shard.</summary>
internal sealed class GroupTable
{
    private readonly Dictionary<int, GroupHost> _byNumber = [];
    private readonly List<GroupHost> _ordered = [];
    private readonly List<GroupHost> _rings = [];
    private readonly List<GroupHost> _sharedLogs = [];
    private readonly List<GroupHost> _touched = [];
    private long _noted;
    private long _applied;

    /// <summary>All that have a log, in the order in which they were opened.</summary>
    public IReadOnlyList<GroupHost> All => _ordered;

    /// <summary>All that have records: those with a log of their own, and those that share one. The shared logs are not among them.</summary>
    public IReadOnlyList<GroupHost> Rings => _rings;

    public List<GroupHost> SharedLogs => _sharedLogs;

    /// <summary>The directory's group, or null if this node has no replica of it.</summary>
    public GroupHost? Directory => Find(GroupId.Directory.Value);

    /// <summary>Those that got an input in this turn, in the order in which they got it: a turn must not cost more where thousands are at rest.</summary>
    public List<GroupHost> Touched => _touched;

    /// <summary>Whether the turn is not yet at the point at which groups apply what is decided.</summary>
    public bool AppliesLater { get; set; }

    public bool IsInTurn { get; set; }

    public GroupHost? Find(int number) => _byNumber.GetValueOrDefault(number);

    public void Add(GroupHost host)
    {
        bool isNew = _byNumber.TryAdd(host.Description.Group.Value, host);
        Invariant.Require(isNew, $"group {host.Description.Group.Value} is open");
        (host.IsHosted ? host.Log.Hosted : _ordered).Add(host);
        (host.IsSharedLog ? _sharedLogs : _rings).Add(host);
        host.Cache.AddGroups(1);
        host.Join(this);
    }

    /// <summary>It stays among the touched groups until the turn ends, so that its last answers leave.</summary>
    public void Remove(GroupHost host)
    {
        _byNumber.Remove(host.Description.Group.Value);
        Array.ForEach([.. host.Hosted], Remove);
        (host.IsHosted ? host.Log.Hosted : _ordered).Remove(host);
        (host.IsSharedLog ? _sharedLogs : _rings).Remove(host);
        if (host.IsHosted)
        {
            host.Log.Leaving.Add(host);
        }

        host.Cache.AddGroups(-1);
    }

    /// <summary>The turn is about to apply what is decided.</summary>
    /// <returns>How many slots wait for that.</returns>
    public long NoteBacklog() => _noted = Backlog();

    /// <summary>By how many slots turns have lessened their backlog since the last call.</summary>
    public long TakeApplied()
    {
        (long applied, _applied) = (_applied, 0);
        return applied;
    }

    /// <summary>An apply shard has applied so many slots.</summary>
    public void CountApplied(long slots) => _applied += Math.Max(0, slots);

    /// <summary>Takes groups out of the turn whose step is half done. They keep their outputs until their shards give them back.</summary>
    public void DropBusy() => _touched.RemoveAll(static host => !(host.IsTouched = !host.IsBusy));

    /// <summary>The turn is over.</summary>
    public void Release()
    {
        _applied += _noted > 0 ? Math.Max(0, _noted - Backlog()) : 0;
        foreach (GroupHost host in _touched)
        {
            host.IsTouched = false;
        }

        _touched.Clear();
    }

    /// <summary>Gives every group the same input.</summary>
    public void StepAll<T>(Action<RingCore, T, Moment, GroupOutputs> step, T input, in Moment now)
    {
        foreach (GroupHost host in _ordered)
        {
            host.Step(step, input, now);
        }
    }

    private long Backlog()
    {
        long slots = 0;
        foreach (GroupHost host in _touched)
        {
            if (host is { Loan: null, IsHalted: false, Core: { Log.Loop.StalledReason: null, Log.Loop.QuarantineReason: null } core })
            {
                slots += core.Log.Replica.Decided.Value - core.AppliedRing.Applied.Value;
            }
        }

        return slots;
    }
}
