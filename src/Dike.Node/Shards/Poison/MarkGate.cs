using Dike.Node.Groups.Poison;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>
/// Lets one group after the other apply under marks. A process that dies leaves the marks that were open, and each accuses its group: were several open at once, a command
/// that kills the process would bring innocent groups into quarantine as well. Owned by the shard.
/// </summary>
internal sealed class MarkGate(IMarkStore store)
{
    private readonly Queue<GroupHost> _turns = new();

    // Callers wait for the groups that this node leads, while a follower votes without applying. So these have their turns first.
    private readonly Queue<GroupHost> _leaderTurns = new();
    private readonly HashSet<GroupHost> _leaders = [];

    // The newest mark of each group that waits. A turn whose group is not in here any more is passed over.
    private readonly Dictionary<GroupHost, ApplyMark> _wanted = [];
    private GroupHost? _open;

    /// <summary>A group wants a mark: written now, or when those before it are done. That it wants none any more is written at once: it keeps nobody waiting.</summary>
    public void Want(GroupHost host, ApplyMark mark)
    {
        if (mark == ApplyMark.None)
        {
            store.Save(host.Description.Group, mark);
            _wanted.Remove(host);
            Close(host);
        }
        else if (_open is null || _open == host)
        {
            Open(host, mark);
        }
        else
        {
            if (!_wanted.ContainsKey(host))
            {
                _turns.Enqueue(host);
            }

            _wanted[host] = mark;
        }

        Invariant.Require(_open is not null || _wanted.Count == 0, $"{_wanted.Count} groups wait for nobody after {mark} of group {host.Description.Group}");
    }

    /// <summary>A group has had its turn: one that applies no further leaves its mark where it is and keeps nobody waiting.</summary>
    public void Update(GroupHost host)
    {
        if (host.IsHalted || host.Core.Log.Loop.QuarantineReason is not null || host.Core.Log.Loop.StalledReason is not null)
        {
            Close(host);
        }
        else if (_wanted.Count > 0 && host.Core.IsLeader && _wanted.ContainsKey(host) && _leaders.Add(host))
        {
            _leaderTurns.Enqueue(host);
        }
    }

    private void Open(GroupHost host, ApplyMark mark)
    {
        Invariant.Require(!_wanted.ContainsKey(host), $"group {host.Description.Group} waits for itself");
        store.Save(host.Description.Group, mark);
        _open = host;
    }

    private void Close(GroupHost host)
    {
        if (_open != host)
        {
            return;
        }

        _open = null;
        while (_open is null && (_leaderTurns.TryDequeue(out GroupHost? next) || _turns.TryDequeue(out next)))
        {
            _leaders.Remove(next);
            if (_wanted.Remove(next, out ApplyMark mark) && !next.IsHalted)
            {
                Open(next, mark);
            }
        }
    }
}
