using System.IO.Hashing;
using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// Fetches one snapshot from those who offer it: a bounded number of blocks under way, each verified before it goes to the store, none asked for that is there. What is verified
/// outlives the donor that gave it; another that offers the same slot and hash goes on where it ended. The store may keep it over a restart, too. Pure; owned by <see cref="GroupSnapshots"/>.
/// </summary>
internal sealed class SnapshotFetch(SnapshotInfo info, int blockBytes, int window, int resendTicks, bool isPatch = false)
{
    /// <summary>How many times the wait for a block a donor may be silent: a slow link needs several, one who is no replica any more never answers.</summary>
    private const int MostSilentWaits = 10;

    private readonly SortedDictionary<ReplicaId, int> _silent = [];
    private readonly bool[] _isThere = new bool[checked((int)((info.Bytes + blockBytes - 1) / blockBytes))];
    private readonly SortedDictionary<int, (ReplicaId Donor, int Ticks)> _asked = [];
    private readonly List<ReplicaId> _donors = [];
    private readonly DraftFeed _feed = new(new DraftHandle(blockBytes, info, isPatch));
    private int _turn;
    private int _kept;
    private long _owedBytes;
    private RecordFetch? _records;

    /// <summary>Limits the bandwidth; null for no limit.</summary>
    public long? BytesPerTick { get; init; }

    public SnapshotInfo Info => info;

    /// <summary>Whether nobody is left who offers it.</summary>
    public bool IsAbandoned => _donors.Count == 0;

    /// <summary>Whether all of it is in the store.</summary>
    public bool IsComplete => HasBlocks && _records is not { IsComplete: false };

    /// <summary>How many blocks were verified and kept.</summary>
    public int Kept => _kept;

    /// <summary>How many of them the store has not written yet.</summary>
    public int BlocksInMemory => _feed.InMemory;

    /// <summary>Where they go.</summary>
    public DraftHandle Draft => _feed.Draft;

    private bool HasBlocks => _kept == _isThere.Length && _feed.InMemory == 0;

    /// <summary>It is a head, so its records follow its blocks.</summary>
    public void ExpectRecords(MachineType type) => _records ??= new RecordFetch(new WriteRecords(Draft, info, type, null), resendTicks);

    public void Receive(ReplicaId from, RecordPage page)
    {
        if (page.Asked.ContentHash == info.ContentHash)
        {
            _silent.Remove(from);
            _owedBytes += page.Block.Bytes.Length;
            _records?.Receive(page);
        }
    }

    public void Written(RecordsWritten written) => _records!.Written(written.Next);

    public void AddDonor(ReplicaId donor)
    {
        if (!_donors.Contains(donor))
        {
            _donors.Add(donor);
        }
    }

    /// <summary>A donor has it no longer, or is gone. What it was asked for is asked of the others.</summary>
    public void RemoveDonor(ReplicaId donor)
    {
        _donors.Remove(donor);
        _silent.Remove(donor);
        foreach (int block in _asked.Where(asked => asked.Value.Donor == donor).Select(asked => asked.Key).ToArray())
        {
            _asked.Remove(block);
        }
    }

    /// <summary>
    /// One tick has passed: what was not answered in time is asked for again, of whoever is next. A donor that answers nothing at all is one no more: its node may run another replica
    /// by now, and this fetch would keep out every newer snapshot.
    /// </summary>
    public void Tick()
    {
        _owedBytes = Math.Max(0, _owedBytes - BytesPerTick ?? 0);
        _records?.Tick();
        foreach ((ReplicaId donor, int ticks) in _silent.ToArray())
        {
            _silent[donor] = ticks + 1;
            if (ticks + 1 >= MostSilentWaits * resendTicks)
            {
                RemoveDonor(donor);
            }
        }

        foreach ((int block, (ReplicaId donor, int ticks)) in _asked.ToArray())
        {
            _asked.Remove(block);
            if (ticks + 1 < resendTicks)
            {
                _asked.Add(block, (donor, ticks + 1));
            }
        }
    }

    /// <summary>Has written what has come, and asks for what is missing. What is not written yet takes room in the window, so that the disk sets the pace, too.</summary>
    public void Ask(GroupOutputs outputs)
    {
        _feed.Send(outputs);
        if (HasBlocks && _records?.Advance(_donors, mayAsk: !(_owedBytes >= BytesPerTick), outputs) is { } asked)
        {
            _silent.TryAdd(asked, 0);
        }

        for (int block = 0; block < _isThere.Length && _asked.Count + _feed.InMemory < window && _donors.Count > 0; block++)
        {
            if (!_isThere[block] && !_asked.ContainsKey(block) && !(_owedBytes >= BytesPerTick))
            {
                _owedBytes += LengthOf(block);
                ReplicaId donor = _donors[_turn++ % _donors.Count];
                _asked.Add(block, (donor, 0));
                _silent.TryAdd(donor, 0);
                outputs.GroupSends.Add((donor, new SnapshotBlockAsked(info.Slot, info.ContentHash, block, 1)));
            }
        }

        Invariant.Require(_asked.Count <= window, $"{_asked.Count} blocks under way, {window} allowed");
    }

    /// <summary>Takes blocks. What was not asked for, comes twice, or is damaged changes nothing: it is asked for again when its time is over.</summary>
    public void Receive(ReplicaId from, SnapshotBlocks message)
    {
        if (message.Slot != info.Slot || message.ContentHash != info.ContentHash)
        {
            return;
        }

        _silent.Remove(from);
        if (message.Blocks.IsEmpty)
        {
            RemoveDonor(from);
            return;
        }

        // What was asked of it behind these blocks waits behind them on the link. Asked for again, it would fill a narrow link with copies.
        foreach (int later in _asked.Where(asked => asked.Value.Donor == from && asked.Key > message.First).Select(asked => asked.Key).ToArray())
        {
            _asked[later] = (from, 0);
        }

        int index = message.First;
        foreach (SnapshotBlock block in message.Blocks)
        {
            if (index < _isThere.Length && !_isThere[index] && block.Bytes.Length == LengthOf(index) && XxHash3.HashToUInt64(block.Bytes.Span) == block.Checksum)
            {
                _feed.Add(new DraftBlock(index, block.Bytes));
                Keep(index);
            }

            index++;
        }
    }

    /// <summary>The store has written what it was given.</summary>
    /// <param name="resumed">Blocks that it had already.</param>
    public void Written(IReadOnlyList<int> resumed)
    {
        _feed.Written();
        foreach (int index in resumed.Where(index => !_isThere[index]))
        {
            Keep(index);
        }
    }

    /// <summary>Nobody wants it any more.</summary>
    public void Drop(GroupOutputs outputs) => _feed.Drop(outputs);

    private void Keep(int index)
    {
        Invariant.Require(!_isThere[index], $"block {index} of {_isThere.Length} is there already");
        _isThere[index] = true;
        _kept++;
        _asked.Remove(index);
    }

    private int LengthOf(int block) => (int)Math.Min(blockBytes, info.Bytes - ((long)block * blockBytes));
}
