using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// Brings the blocks of one snapshot to the node's store, one request at a time. So the store sets the pace: whoever makes the blocks sees how many are still in memory, and waits. Owned by the
/// <see cref="SnapshotTaker"/> or the <see cref="SnapshotFetch"/>.
/// </summary>
internal sealed class DraftFeed(DraftHandle draft)
{
    /// <summary>So many blocks are enough for the disk to work without a break, and little memory. A request has no more either: others wait for the store, too.</summary>
    public const int EnoughBlocks = 16;

    private readonly Queue<DraftBlock> _waiting = [];
    private int _underWay;
    private bool _hasBegun;

    public DraftHandle Draft => draft;

    /// <summary>How many blocks are not written yet.</summary>
    public int InMemory => _waiting.Count + _underWay;

    /// <summary>Takes a block.</summary>
    public void Add(in DraftBlock block) => _waiting.Enqueue(block);

    /// <summary>Hands on what waits, if the store has done what came before.</summary>
    public void Send(GroupOutputs outputs)
    {
        if (_underWay == 0 && _waiting.Count > 0)
        {
            var next = new List<DraftBlock>(EnoughBlocks);
            while (next.Count < EnoughBlocks && _waiting.TryDequeue(out DraftBlock block))
            {
                next.Add(block);
            }

            outputs.SnapshotRequests.Add(new WriteSnapshotBlocks(draft, next));
            _underWay = next.Count;
            _hasBegun = true;
        }
    }

    /// <summary>The store has written what it was given last.</summary>
    public void Written()
    {
        Invariant.Require(_underWay > 0, "nothing was under way");
        _underWay = 0;
    }

    /// <summary>Nobody wants the snapshot any more.</summary>
    public void Drop(GroupOutputs outputs)
    {
        if (_hasBegun)
        {
            outputs.SnapshotRequests.Add(new DropSnapshot(draft));
        }
    }
}
