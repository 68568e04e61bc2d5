using Dike.Paxos;

namespace Dike.Node.Stored;

/// <summary>
/// Keeps the records of the snapshots that other replicas are fetching. A large copy outlasts many snapshots and more log than a node could
/// keep. So its reader finishes it, and then fetches what has changed since. Thread-safe.
/// </summary>
/// <param name="keptTicks">How long they stay after the last read.</param>
internal sealed class ServedRecords(int keptTicks)
{
    private readonly Lock _gate = new();
    private readonly List<Served> _served = [];

    /// <summary>Like <see cref="GroupLayers.Open"/>, for a reader that has the records of <paramref name="since"/>.</summary>
    public LayerLease? Open(GroupLayers group, Slot slot, UInt128 contentHash, Slot since)
    {
        lock (_gate)
        {
            List<Served> used = _served.FindAll(one => one.Lease.Group == group && (one.Slot == slot || one.Slot == since));
            used.ForEach(one => one.IdleTicks = 0);
            LayerLease? lease = used.Find(one => one.ContentHash == contentHash)?.Lease;
            if (lease is null && (lease = group.Open(slot, contentHash)) is not null)
            {
                _served.Add(new Served(slot, contentHash, lease));
            }

            return lease?.Share();
        }
    }

    public void Tick()
    {
        lock (_gate)
        {
            foreach (Served served in _served.FindAll(one => ++one.IdleTicks > keptTicks))
            {
                _served.Remove(served);
                served.Lease.Dispose();
            }
        }
    }

    private sealed record Served(Slot Slot, UInt128 ContentHash, LayerLease Lease)
    {
        public int IdleTicks { get; set; }
    }
}
