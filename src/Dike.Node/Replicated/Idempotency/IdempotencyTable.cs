using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The results that a group keeps by idempotency key. Replicated state, changed only while an entry is applied. A key is never dropped early:
/// the leader refuses new keys instead. Owned by the <see cref="SessionTable"/>, which tells it of results that come later.
/// </summary>
internal sealed class IdempotencyTable
{
    private static readonly Comparer<IdempotencyRecord> ByExpiry =
        Comparer<IdempotencyRecord>.Create(static (left, right) => (left.Expires, left.Id).CompareTo((right.Expires, right.Id)));

    private readonly Dictionary<UInt128, IdempotencyRecord> _byId = [];
    private readonly Dictionary<CommandId, IdempotencyRecord> _unfinished = [];
    private readonly SortedSet<IdempotencyRecord> _byExpiry = new(ByExpiry);
    private long _bytes;

    /// <summary>In the order in which they expire.</summary>
    public IReadOnlyCollection<IdempotencyRecord> All => _byExpiry;

    /// <summary>A command that waits for a lock is not in a backup, so its key must be free after a restore.</summary>
    public IEnumerable<IdempotencyRecord> ForBackup => _byExpiry.Where(record => record.Result.Status != CallStatus.Waiting);

    public static StoredResult Reused(Slot slot) => StoredResult.Rejected(
        slot,
        CallExtras.ReusedCode,
        "The idempotency key was used before with another command or other arguments. This call was not applied. Use a new key.");

    public IdempotencyRecord? Find(UInt128 id) => _byId.GetValueOrDefault(id);

    public bool IsOpenTicket(long slot, CommandId origin) =>
        _unfinished.GetValueOrDefault(origin)?.Result is { Status: CallStatus.Deferred } ticket && ticket.Slot == slot;

    /// <summary>Whether the records that outlive <paramref name="time"/> take at most <paramref name="maxBytes"/>.</summary>
    public bool Fits(long maxBytes, long time)
    {
        long excess = _bytes - maxBytes;
        return excess <= 0 || _byExpiry.TakeWhile(record => record.Expires <= time).Any(record => (excess -= record.Bytes) <= 0);
    }

    /// <summary>Keeps a record in place of any earlier one of its key or its call.</summary>
    public void Put(IdempotencyRecord record)
    {
        Remove(Find(record.Id));
        Remove(record.Result.IsDeferred ? _unfinished.GetValueOrDefault(record.Origin) : null);
        if (!record.IsKept)
        {
            return;
        }

        // The value may be a slice of a much larger buffer.
        record = record with { Result = record.Result with { Value = record.Result.Value.ToArray() } };
        _byId.Add(record.Id, record);
        _byExpiry.Add(record);
        _bytes += record.Bytes;
        if (record.Result.IsDeferred)
        {
            _unfinished.Add(record.Origin, record);
        }

        Invariant.Require(_byExpiry.Count == _byId.Count && _unfinished.Count <= _byId.Count, $"the indexes of {_byId.Count} keys differ");
        record.Result.Reply?.OnEnded = reply => _bytes += ReferenceEquals(Find(record.Id), record) ? reply.Value.Length : 0;
    }

    /// <summary>Takes the next result of a call that had deferred its reply or waited. Does nothing if the call had no key.</summary>
    public void Advance(CommandId origin, StoredResult result)
    {
        if (_unfinished.TryGetValue(origin, out IdempotencyRecord? record))
        {
            Invariant.Require(record.Result.IsDeferred && ReferenceEquals(Find(record.Id), record), $"the final result of {origin} would change");
            Put(record with { Result = result.Ending(record.Result) });
        }
    }

    public void Expire(long logTime)
    {
        while (_byExpiry.Min is { } oldest && oldest.Expires <= logTime)
        {
            Remove(oldest);
        }
    }

    private void Remove(IdempotencyRecord? record)
    {
        if (record is null)
        {
            return;
        }

        _bytes -= record.Bytes;
        bool wasThere = _byId.Remove(record.Id) && _byExpiry.Remove(record) && (!record.Result.IsDeferred || _unfinished.Remove(record.Origin));
        Invariant.Require(wasThere && (_byId.Count > 0 || _bytes == 0), $"{_byId.Count} idempotency keys with {_bytes} bytes");
    }
}
