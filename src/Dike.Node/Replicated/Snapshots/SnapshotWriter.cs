using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Writes the replicated state of one slot as a snapshot's content while later commands go on: everything but the machines at once, the machines key by key, a bounded
/// number of bytes per turn. Before a key changes for the first time its state of the snapshot's slot is set aside, so what is written is the state of one slot, and equal
/// slots give equal bytes. Owned by <c>GroupSnapshots</c>.
/// </summary>
internal sealed class SnapshotWriter
{
    /// <summary>The first bytes of every content; the last is the version of the format.</summary>
    public static ReadOnlySpan<byte> Magic => "DIKESNA\x03"u8;

    /// <summary>About what a key takes here besides its state: most states are small.</summary>
    private const int BytesPerKey = 150;

    private readonly StateTable _states;
    private readonly Slot _slot;
    private readonly LogConfiguration _configuration;
    private readonly BlockCutter _cutter;
    private readonly int _keys;

    // What keys were at the slot that have changed since, and in order those of them that the table has dropped.
    private readonly Dictionary<string, byte[]> _preImages = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _dropped = new(StringComparer.Ordinal);

    // Keys that did not exist at the slot.
    private readonly HashSet<string> _created = new(StringComparer.Ordinal);
    private readonly ContentWriter _content;
    private readonly WireWriter _writer;
    private readonly StateHash _hash = new();
    private readonly UInt128 _chain;
    private string? _last;
    private int _written;
    private long _bytesAside;

    public SnapshotWriter(Applier applier, int group, string machine, long bytesSinceDue, int blockBytes)
    {
        _states = applier.States;
        _slot = applier.Applied;
        _configuration = applier.Configuration;
        _chain = applier.Chain.Value;
        Invariant.Require(_configuration.IsKnown && _slot >= Slot.First, $"slot {_slot}");
        _cutter = new BlockCutter(blockBytes);
        _content = new ContentWriter(_cutter);
        _writer = _content.Item;
        _keys = applier.States.Count;
        _cutter.Append(Magic);
        WriteHeader(applier, group, machine, bytesSinceDue);
        WriteSmallSections(applier);
        _hash.Append(applier.LogTime);
        foreach (ReplicatedPart part in ReplicatedPart.All)
        {
            part.Save(applier.Tables, _hash, _content);
        }

        _states.Capture = this;
    }

    /// <summary>The slot whose state it writes.</summary>
    public Slot Slot => _slot;

    /// <summary>
    /// What this replica came to at the slot, for the other members; complete once all is written. The hash of the content would not do: when the next snapshot is due is in it
    /// too, and that depends on options.
    /// </summary>
    public Checkpoint Checkpoint => new(_slot, _chain, _hash.End());

    /// <summary>Why no snapshot can come of it, or null: a key's state cannot be exported. Alike on every replica.</summary>
    public string? Failure { get; private set; }

    public bool IsDone => _written == _keys;

    /// <summary>How many bytes have been written.</summary>
    public long Bytes => _cutter.Bytes;

    /// <summary>How many bytes the states and keys take that were set aside and are not written yet, about.</summary>
    public long BytesAside => _bytesAside + ((long)BytesPerKey * _created.Count);

    /// <summary>
    /// The key is about to change, or to go. What it was at the snapshot's slot must be kept now or is lost; a second change finds it kept and must not replace it by
    /// a state of a later slot, which would make a snapshot of no slot at all.
    /// </summary>
    public void BeforeChange(string key)
    {
        bool isWritten = _last is not null && string.CompareOrdinal(key, _last) <= 0;
        if (!isWritten && Failure is null && !_created.Contains(key) && !_preImages.ContainsKey(key) && TryExport(key, out ReadOnlySpan<byte> state))
        {
            _preImages.Add(key, state.ToArray());
            _bytesAside += state.Length + BytesPerKey;
        }
    }

    /// <summary>A key has come to have a state: it is not in this snapshot, unless it had one at the slot and lost it.</summary>
    public void Created(string key)
    {
        if (!_preImages.ContainsKey(key))
        {
            _created.Add(key);
        }
    }

    /// <summary>A key has lost its state: the table will not name it any more.</summary>
    public void Dropped(string key)
    {
        if (_preImages.ContainsKey(key))
        {
            _dropped.Add(key);
        }
    }

    /// <summary>Writes keys until so many bytes are written or none is left; one key at least.</summary>
    public void Continue(int budget)
    {
        long until = _cutter.Bytes + budget;
        using IEnumerator<string> present = _states.KeysBehind(_last).Where(key => !_created.Contains(key)).GetEnumerator();
        bool isThere = present.MoveNext();
        while (Failure is null && !IsDone && _cutter.Bytes < until)
        {
            string? dropped = _dropped.Min;
            bool isDropped = dropped is not null && (!isThere || string.CompareOrdinal(dropped, present.Current) <= 0);
            string key = isDropped ? dropped! : present.Current;
            isThere = isThere && (key != present.Current || present.MoveNext());
            Invariant.Require(_last is null || string.CompareOrdinal(key, _last) > 0, $"key '{key}' behind '{_last}'");
            WriteKey(key);
            (_last, _written) = (key, _written + 1);
        }

        if (Failure is not null || IsDone)
        {
            Detach();
        }
    }

    /// <summary>Lets go of the state: nothing more is set aside.</summary>
    public void Detach()
    {
        if (_states.Capture == this)
        {
            _states.Capture = null;
        }
    }

    /// <summary>Hands out the blocks that were finished since the last call.</summary>
    public IReadOnlyList<DraftBlock> TakeBlocks() => _cutter.Take();

    /// <summary>All is written: ends the last block.</summary>
    /// <returns>What the snapshot is.</returns>
    public SnapshotInfo End()
    {
        Invariant.Require(IsDone && Failure is null && _preImages.Count == 0 && _bytesAside == 0, $"{_written} of {_keys} keys, {_preImages.Count} with {BytesAside} bytes set aside");
        UInt128 hash = _cutter.End();
        return new SnapshotInfo(_slot, _configuration.Id, _configuration.Members, _cutter.Bytes, hash);
    }

    private void WriteHeader(Applier applier, int group, string machine, long bytesSinceDue)
    {
        _content.Section(SnapshotSection.Header, 1);
        _writer.Int32(group);
        _writer.Int64(_slot.Value);
        _writer.UInt32(_configuration.Id.Value);
        _writer.Bytes(MemberFormat.ToBytes(_configuration.Members));
        _writer.String(machine);
        _writer.Int64(applier.LogTime);
        _writer.Int64(bytesSinceDue);
        _content.EndItem();
    }

    private void WriteSmallSections(Applier applier)
    {
        _content.Section(SnapshotSection.Version, 1);
        _writer.Int32(applier.Version.Number);
        _content.EndItem();
        _content.Section(SnapshotSection.Chain, 1);
        _writer.UInt64((ulong)(applier.Chain.Value >> 64));
        _writer.UInt64((ulong)applier.Chain.Value);
        _content.EndItem();
        IReadOnlyList<Slot> skipped = applier.Skipped.Through(_slot);
        _content.Section(SnapshotSection.Skipped, skipped.Count);
        foreach (Slot slot in skipped)
        {
            _writer.Int64(slot.Value);
            _content.EndItem();
        }
    }

    private void WriteKey(string key)
    {
        _writer.String(key);
        if (_preImages.Remove(key, out byte[]? preImage))
        {
            _dropped.Remove(key);
            _bytesAside -= preImage.Length + BytesPerKey;
            _writer.Bytes(preImage);
        }
        else if (TryExport(key, out ReadOnlySpan<byte> state))
        {
            _writer.Bytes(state);
        }
        else
        {
            return;
        }

        _content.EndItem(_hash);
    }

    private bool TryExport(string key, out ReadOnlySpan<byte> state)
    {
        if (!_states.TryCapture(key, out state, out Exception? failure))
        {
            Failure = $"The state of key '{PlainText.Escape(key)}' cannot be exported: {failure.GetType()}: {failure.Message}. There is no snapshot of slot {_slot}, and the log is not cut.";
        }

        return failure is null;
    }
}
