using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// A snapshot that is written to the node's store while it is made. The group names it in its requests and never looks inside: what is in it belongs to whoever works on the store. Once the disk was
/// full it takes in blocks and keeps nothing.
/// </summary>
/// <param name="blockBytes">The length of its blocks.</param>
/// <param name="known">What it will be, or null if nobody knows yet.</param>
/// <param name="isPatch">Whether the store may write only what differs from the last snapshot.</param>
internal sealed class DraftHandle(int blockBytes, SnapshotInfo? known = null, bool isPatch = false)
{
    private ISnapshotDraft? _draft;
    private DiskFullException? _failure;
    private bool _isOver;

    /// <summary>Takes the records of a fetched head.</summary>
    public RecordIntake? Records { get; set; }

    /// <summary>Writes blocks, and gives their buffers back.</summary>
    /// <returns>What came of it.</returns>
    /// <exception cref="IOException">They could not be written, for another reason than a full disk.</exception>
    public SnapshotBlocksWritten Write(GroupId group, ISnapshotStore store, IReadOnlyList<DraftBlock> blocks)
    {
        bool isFirst = _draft is null;
        bool isHead = blocks.Any(block => block.Index == 0 && SnapshotHead.Starts(block.Bytes.Span));
        try
        {
            if (!_isOver && blocks.Count > 0)
            {
                _draft ??= isPatch ? store.BeginPatch(group, blockBytes, known) : store.Begin(group, blockBytes, known);
                foreach (DraftBlock block in blocks)
                {
                    _draft.Write(block.Index, block.Bytes.Span);
                }
            }
        }
        catch (DiskFullException failure)
        {
            // Half a snapshot would keep the space from those who need it more.
            Drop();
            _failure = failure;
        }

        foreach (DraftBlock block in blocks)
        {
            block.Buffer?.Dispose();
        }

        IReadOnlyList<int> resumed = isFirst && _draft is not null ? _draft.Resumed : [];
        return new SnapshotBlocksWritten(this, _failure, resumed) { IsHead = isHead || (!_isOver && resumed is [0, ..] && ResumesHead()) };
    }

    /// <summary>What it holds, once all blocks are written.</summary>
    public SnapshotContent Read(SnapshotInfo snapshot)
    {
        Invariant.Require(!_isOver && _draft is not null, $"nothing is there of {snapshot}");
        return new SnapshotContent(snapshot, blockBytes, _draft.Read);
    }

    /// <summary>Makes it durable.</summary>
    /// <exception cref="DiskFullException">There was no space for it, or for a part of it.</exception>
    /// <exception cref="IOException">It could not be written.</exception>
    public void Complete(SnapshotInfo snapshot)
    {
        if (_failure is not null)
        {
            throw _failure;
        }

        Invariant.Require(!_isOver && _draft is not null, $"nothing is there of {snapshot}");
        using (_draft)
        {
            _isOver = true;
            _draft.Complete(snapshot);
        }
    }

    /// <summary>Nobody wants it any more. What comes for it afterwards is not written.</summary>
    public void Drop()
    {
        if (!_isOver)
        {
            _isOver = true;
            _draft?.Dispose();
        }

        Records?.Drop();
    }

    private bool ResumesHead()
    {
        byte[] block = new byte[blockBytes];
        try
        {
            return SnapshotHead.Starts(block.AsSpan(0, _draft!.Read(0, block)));
        }
        catch (LogDamagedException)
        {
            // The load meets the same, and drops the draft.
            return false;
        }
    }
}
