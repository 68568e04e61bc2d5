using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Reads the records that the keys had at a backup's slot, while commands continue. Its owner passes on <see cref="StateTable.Changing"/>,
/// and a key is then read before its first change, out of order.
/// </summary>
internal sealed class StateCursor(StateTable states)
{
    /// <summary>About what remembering one key takes.</summary>
    private const int BytesPerKey = 150;

    private const int KeysAtOnce = 256;

    private readonly Queue<string> _next = new();

    // Keys after the position that have changed since the slot: each has been read, or had no state then.
    private readonly HashSet<string> _changed = new(StringComparer.Ordinal);
    private string? _position;
    private int _unread = states.Count;

    public bool IsDone => _unread == 0;

    /// <summary>About how much memory it holds.</summary>
    public long Bytes => IsDone ? 0 : (long)BytesPerKey * _changed.Count;

    /// <summary>The key that could not be exported, or null. Nothing is read after it.</summary>
    public (string Key, Exception Error)? Failure { get; private set; }

    /// <summary>Reads a key that is about to change, unless it was read before or is new. The record is valid until the next export.</summary>
    public bool TryTakeEarly(string key, out KeyRecord record)
    {
        record = default;
        return _unread > 0 && string.CompareOrdinal(key, _position) > 0 && _changed.Add(key) && states.Contains(key)
            && TryRead(key, out record);
    }

    /// <summary>The next record in ordinal order, valid until the next export. False at the end, or after a failure.</summary>
    public bool TryNext(out KeyRecord record)
    {
        record = default;
        while (!IsDone && Failure is null)
        {
            _position = NextKey();
            if (!_changed.Remove(_position))
            {
                return TryRead(_position, out record);
            }
        }

        return false;
    }

    private string NextKey()
    {
        foreach (string key in _next.Count == 0 ? states.KeysBehind(_position).Take(KeysAtOnce) : [])
        {
            _next.Enqueue(key);
        }

        Invariant.Require(_next.Count > 0, $"{_unread} keys of the slot have gone without being read");
        return _next.Dequeue();
    }

    private bool TryRead(string key, out KeyRecord record)
    {
        record = default;
        if (Failure is null && !states.TryCapture(key, out record, out Exception? error))
        {
            Failure = (key, error);
        }

        _unread -= Failure is null ? 1 : 0;
        return Failure is null;
    }
}
