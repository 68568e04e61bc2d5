using System.Buffers;
using System.Globalization;
using System.Text;
using Dike.Backup;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Shards.Backup;

/// <summary>
/// Gives a spool the timers and states that a group had at one slot, while commands continue. It holds on to the table and not to the replica,
/// so it outlives a lost leadership, an installed snapshot and the replica's removal from this node.
/// </summary>
internal sealed class GroupCapture
{
    private const int BytesPerKey = 100;
    private const int KeysAtOnce = 256;

    /// <summary>A smaller state is copied after its head, which saves the header of a second chunk.</summary>
    private const int SmallBytes = 1024;

    private readonly BackupSpool _spool;
    private readonly GroupDescription _group;
    private readonly StateTable _states;
    private readonly Queue<PendingTimer> _timers;
    private readonly Queue<IdempotencyRecord> _records;
    private readonly Queue<string> _next = new();

    // Keys after the cursor that have changed since the slot: each is exported already, or had no state then.
    private readonly HashSet<string> _changed = new(StringComparer.Ordinal);
    private readonly ArrayBufferWriter<byte> _head = new();
    private readonly WireWriter _writer;
    private string? _cursor;
    private int _keysLeft;

    public GroupCapture(Applier applier, BackupSpool spool)
    {
        (_spool, _group, _states) = (spool, applier.Description, applier.States);
        _timers = new Queue<PendingTimer>(applier.Timers.All);
        _records = new Queue<IdempotencyRecord>(applier.Sessions.Idempotency.ForBackup);
        _writer = new WireWriter(_head);
        _keysLeft = _states.Count;
        _states.Changing += BeforeChange;
    }

    public int Group => _group.Group.Value;

    public static PartitionSummary Summarize(Applier applier, string node) => new(
        applier.Description.Group.Value,
        node,
        applier.Applied.Value + applier.States.IndexOffset,
        applier.LogTime,
        applier.Sessions.Sorted().Select(session => session.Id.Start).Append(applier.Sessions.Horizon).Max(),
        applier.Version.Number,
        applier.States.Count,
        applier.Timers.Count,
        [
            .. applier.Timers.All.Select(timer => timer.Method).Distinct()
                .Select(tag => applier.Contract.Find(tag)?.Name ?? tag.ToString("x8", CultureInfo.InvariantCulture)),
        ],
        applier.Sessions.Idempotency.ForBackup.Count());

    /// <summary>Moves on by one timer or key; false if none is left.</summary>
    public bool ExportNext()
    {
        if (_timers.TryDequeue(out PendingTimer? timer))
        {
            Begin(BackupItemKind.Timer, timer.Key, sizeof(long) + sizeof(uint) + timer.Arguments.Length);
            _writer.Int64(timer.Id.Due);
            _writer.UInt32(timer.Method);
            End(timer.Arguments.Span);
            return true;
        }

        if (_records.TryDequeue(out IdempotencyRecord? record))
        {
            Export(record);
            return true;
        }

        foreach (string ahead in _next.Count == 0 ? _states.KeysBehind(_cursor).Take(KeysAtOnce) : [])
        {
            _next.Enqueue(ahead);
        }

        if (_keysLeft == 0 || !_next.TryDequeue(out string? key))
        {
            return false;
        }

        _cursor = key;
        if (_changed.Remove(key))
        {
            _spool.Count(-BytesPerKey);
        }
        else
        {
            Export(key);
        }

        return true;
    }

    public void Detach()
    {
        _states.Changing -= BeforeChange;
        _spool.Count(-(long)BytesPerKey * _changed.Count);
    }

    private void BeforeChange(string key)
    {
        if (_keysLeft == 0 || string.CompareOrdinal(key, _cursor) <= 0 || !_changed.Add(key))
        {
            return;
        }

        _spool.Count(BytesPerKey);
        if (_states.Find(key) is not null)
        {
            Export(key);
        }

        _spool.CheckLimit();
    }

    private void Export(IdempotencyRecord record)
    {
        ReadOnlySpan<byte> bytes = Payloads.Encode(writer => record.Write(writer, hasMessages: true)).Span;
        Begin(BackupItemKind.Idempotency, "", bytes.Length);
        End(bytes);
    }

    private void Export(string key)
    {
        Exception? failure;
        try
        {
            if (_states.TryCapture(key, out ReadOnlySpan<byte> state, out failure))
            {
                // The first command on each partition-scoped state exports all of it, however fast the client reads.
                _spool.Count(key.Length == 0 ? -state.Length : 0);
                _keysLeft--;
                Begin(BackupItemKind.State, key, state.Length);
                End(state);
                return;
            }
        }
        catch (Exception error) when (HandlerFailure.IsOfTheProcess(error))
        {
            // Running out of memory here costs the backup, not the replica.
            failure = error;
        }

        _spool.End(
            $"the state of key '{ErrorText.ShortKey(key)}' in ring '{_group.Ring}' cannot be exported: {failure.GetType()}: {failure.Message}");
    }

    private void Begin(BackupItemKind kind, string key, int bytesAfterKey)
    {
        _head.ResetWrittenCount();
        _writer.Int32(sizeof(byte) + sizeof(uint) + Encoding.UTF8.GetByteCount(key) + bytesAfterKey);
        _writer.Byte((byte)kind);
        _writer.String(key);
    }

    private void End(ReadOnlySpan<byte> body)
    {
        int copied = body.Length <= SmallBytes ? body.Length : 0;
        _writer.Raw(body[..copied]);
        _spool.Add(_group.Group.Value, _head.WrittenSpan, body[copied..]);
    }
}
