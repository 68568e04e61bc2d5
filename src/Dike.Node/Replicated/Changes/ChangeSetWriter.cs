using System.Text;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Writes the records that have changed after one slot and through another, as they were at the second, while later commands continue.
/// A key that is about to change again is written at once. Made by <see cref="ChangeTracker.Cut"/>.
/// </summary>
internal sealed class ChangeSetWriter : IDisposable
{
    private const int BlockBytes = 16 << 10;

    private readonly AppliedRing _applier;
    private readonly RecordTable _tables;
    private readonly ChangedKeys _owed;
    private readonly BlockCutter _cutter = new(BlockBytes);
    private readonly ContentWriter _content;
    private readonly Queue<DraftBlock> _blocks = new();

    // The records' writers need one. A change set has no use for its value.
    private readonly StateHash _hash;

    // Null once the cutter has all bytes.
    private IEnumerator<bool>? _steps;
    private string? _failure;

    public ChangeSetWriter(AppliedRing applier, Slot from, ChangeNotes notes, ChangedKeys keys)
    {
        Invariant.Require(applier.Configuration.IsKnown && from <= applier.Applied, $"changes from slot {from} to {applier.Applied}");
        _applier = applier;
        _tables = applier.Tables;
        _owed = keys;
        _content = new ContentWriter(_cutter);
        _hash = new StateHash(_tables.Level);
        From = from;
        To = applier.Applied;
        WriteHead();
        int[] counts = [.. ChangeSetFormat.TrackedKinds.Select(kind => kind.CountIn(_tables))];
        _steps = notes.Write(_content).Concat(WriteRest(counts)).GetEnumerator();
        _tables.States.Changing += WriteIfOwed;
    }

    public Slot From { get; }

    public Slot To { get; }

    /// <summary>How many bytes it has handed out.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether it has handed out the whole set.</summary>
    public bool IsDone => _steps is null && Bytes == _cutter.Bytes;

    /// <summary>Why the set will never be complete, or null.</summary>
    public string? Failure => _failure ?? (_steps is not null && _applier.Tables != _tables ? "A snapshot has replaced the state." : null);

    public bool IsWriting => !IsDone && Failure is null;

    /// <summary>The next bytes, which the caller may keep. They are empty only if it <see cref="IsDone"/> or has a <see cref="Failure"/>.</summary>
    public ReadOnlyMemory<byte> Next(int maxBytes)
    {
        Invariant.Require(maxBytes > 0, $"a piece of {maxBytes} bytes");

        // The cutter keeps its last block until that is full.
        while (_steps is not null && Failure is null && _cutter.Bytes - Bytes < (long)maxBytes + BlockBytes)
        {
            if (!_steps.MoveNext())
            {
                _steps = null;
                _cutter.End();
                _tables.States.Changing -= WriteIfOwed;
            }
        }

        return Failure is null ? Take((int)Math.Min(maxBytes, _cutter.Bytes - Bytes)) : default;
    }

    public void Dispose()
    {
        _failure ??= IsDone ? null : "The change set was given up.";
        _tables.States.Changing -= WriteIfOwed;
    }

    private byte[] Take(int bytes)
    {
        foreach (DraftBlock block in _cutter.Take())
        {
            _blocks.Enqueue(block);
        }

        byte[] piece = new byte[bytes];
        for (Span<byte> rest = piece; !rest.IsEmpty;)
        {
            ReadOnlySpan<byte> unread = _blocks.Peek().Bytes.Span[(int)(Bytes % BlockBytes)..];
            int taken = Math.Min(unread.Length, rest.Length);
            unread[..taken].CopyTo(rest);
            rest = rest[taken..];
            Bytes += taken;
            if (taken == unread.Length)
            {
                _blocks.Dequeue().Buffer?.Dispose();
            }
        }

        return piece;
    }

    private void WriteHead()
    {
        using CultureScope culture = _tables.States.EnterCulture();
        _cutter.Append(ChangeSetFormat.Start);
        (LogProgress log, int group) = (_applier.Log, _applier.Description.Group.Value);
        new ContentStart(log, _applier.Version.Number, _tables.Level, group, _applier.Contract.Name, log.Schedule.BytesSince).Write(_content);
        using IEnumerator<bool> steps = ChangeSetFormat.WholeKinds.SelectMany(kind => kind.Save(_tables, _hash, _content)).GetEnumerator();
        while (steps.MoveNext())
        {
        }

        _content.Section(SnapshotSection.Since, 1);
        _content.Item.Int64(From.Value);
        _content.EndItem();
    }

    private IEnumerable<bool> WriteRest(int[] counts)
    {
        while (_owed.First is { } key)
        {
            WriteIfOwed(key);
            yield return true;
        }

        _content.Section(SnapshotSection.Counts, counts.Length);
        foreach ((ITrackedKind kind, int count) in ChangeSetFormat.TrackedKinds.Zip(counts))
        {
            ChangeSetFormat.WriteCount(_content, kind.Section, count);
        }
    }

    private void WriteIfOwed(string key)
    {
        if (_failure is not null || !_owed.Remove(key))
        {
            return;
        }

        if (!_tables.States.Contains(key))
        {
            _content.Section(SnapshotSection.Removals, 1);
            new Removal(SnapshotSection.States, key, default).Write(_content.Item);
            _content.EndItem();
        }
        else if (_tables.States.TryCapture(key, out KeyRecord record, out Exception? error))
        {
            Invariant.Require(record.Changed <= To.Value, $"key '{key}' of slot {record.Changed} in the change set of {To}");
            _content.Section(SnapshotSection.States, 1);
            StateRecords.Write(Encoding.UTF8.GetBytes(key), record.Bytes.Span, record.Changed, record.Layout, _hash, _content);
        }
        else
        {
            _failure = $"The state of key '{PlainText.Escape(key)}' cannot be exported: {error.GetType()}: {error.Message.TrimEnd('.')}.";
        }
    }
}
