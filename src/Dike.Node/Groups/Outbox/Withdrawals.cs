using Dike.Compatibility;
using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>Decides when a leader withdraws a stopped call whose ring does not exist. No other leader has seen those after <c>ownAfter</c>.</summary>
internal sealed class Withdrawals(OutboxTable table, long ownAfter)
{
    /// <summary>A call that may have been sent waits so long, because this node's routes may only be late.</summary>
    private const int PatienceMs = 10_000;

    private readonly HashSet<string> _routedRings = new(StringComparer.Ordinal);

    // For each call without a route, the time of its withdrawal, or null before the first look.
    private readonly SortedDictionary<long, long?> _unroutable = [];
    private readonly HashSet<long> _withdrawn = [];

    /// <summary>The entries that the job has yet to log.</summary>
    public List<WithdrawCall> Unlogged { get; } = [];

    public bool IsBusy => _unroutable.Count + _withdrawn.Count > 0;

    /// <summary>From now on, a call to this ring may have been sent.</summary>
    public void NoteRoute(string ring) => _routedRings.Add(ring);

    public void NoteUnroutable(OutboxItem call)
    {
        if (!_withdrawn.Contains(call.Sequence))
        {
            _unroutable.TryAdd(call.Sequence, null);
        }
    }

    /// <summary>Whether a stopped call may join its lane. A withdrawn one must not leave, even if its ring has come since.</summary>
    public bool MayRoute(OutboxItem call, bool hasRoute)
    {
        if (hasRoute)
        {
            _unroutable.Remove(call.Sequence);
        }
        else
        {
            NoteUnroutable(call);
        }

        return !_withdrawn.Contains(call.Sequence);
    }

    /// <summary>Call it once every message is in the lane of its current route.</summary>
    public void Advance(long nowMs)
    {
        if (!IsBusy)
        {
            return;
        }

        _withdrawn.RemoveWhere(sequence => table.Messages.Find(sequence) is null);
        foreach ((long sequence, long? dueMs) in _unroutable.ToArray())
        {
            if (table.Messages.Find(sequence) is not { } call)
            {
                _unroutable.Remove(sequence);
                continue;
            }

            // The start that a notice follows may have been sent.
            bool isNotice = table.Head.Signatures[call.SignatureId].Method == GeneratedCommands.Notify;
            bool isUnsent = call.LeftAtSlot > ownAfter && !isNotice && !_routedRings.Contains(call.PeerRing);
            if (isUnsent || dueMs <= nowMs)
            {
                _unroutable.Remove(sequence);
                _withdrawn.Add(sequence);
                Unlogged.Add(new WithdrawCall(sequence, call.EffectId, isUnsent));
            }
            else
            {
                _unroutable[sequence] = dueMs ?? nowMs + PatienceMs;
            }
        }
    }
}
