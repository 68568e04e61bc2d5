using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The prepared transactions of a group, the keys that they have locked, and the queue of what waits for those. Replicated state, changed only while an entry is applied. Its limits are constants,
/// because they decide what a command comes to. Owned by the <see cref="AppliedRing"/>.
/// </summary>
internal sealed class TransactionTable(StateScope scope)
{
    public const int MostPrepared = 4_096;
    public const int MostWaiters = 4_096;

    /// <summary>The most bytes of arguments in the queue, unless one waits alone.</summary>
    public const int MostWaitingBytes = 16 << 20;

    /// <summary>How long a transaction waits for the keys of its first group, in log time. With the wait for a vote it is less than a caller's default timeout.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(2);

    private readonly Dictionary<TransactionId, PreparedTransaction> _prepared = [];
    private readonly Dictionary<string, PreparedTransaction> _locks = new(StringComparer.Ordinal);
    private readonly SortedDictionary<Slot, Waiter> _waiters = [];

    // How often each key is among those of the waiters.
    private readonly Dictionary<string, int> _wanted = new(StringComparer.Ordinal);
    private long _waitingBytes;

    public Tombstones Tombstones { get; private set; } = new();

    /// <summary>In the order of their ids.</summary>
    public IReadOnlyCollection<PreparedTransaction> Prepared => [.. _prepared.Values.OrderBy(transaction => transaction.Id)];

    public bool IsFull => _prepared.Count >= MostPrepared;

    /// <summary>Takes the transactions that come or go, while a leader follows them. Not replicated.</summary>
    public List<TransactionId>? Changed { get; set; }

    /// <summary>In the order of their slots.</summary>
    public IReadOnlyCollection<Waiter> Waiters => _waiters.Values;

    /// <summary>How many timers their commits would set.</summary>
    public int Timers { get; private set; }

    /// <summary>The group has begun no two-phase commit after this slot. Not replicated: a loaded snapshot gives its own slot.</summary>
    public long LastCoordinated { get; set; }

    /// <summary>Likewise, it has prepared no part of another group's transaction after this slot.</summary>
    public long LastParticipated { get; set; }

    /// <summary>Whether a leader has nothing to do about it.</summary>
    public bool IsIdle => _prepared.Count == 0 && _waiters.Count == 0;

    /// <summary>What is locked for a key: with one state per partition, all of it.</summary>
    public string PlaceOf(string key) => scope == StateScope.Key ? key : "";

    public PreparedTransaction? Find(TransactionId id) => _prepared.GetValueOrDefault(id);

    public Waiter? FindWaiter(Slot slot) => _waiters.GetValueOrDefault(slot);

    public bool IsLocked(string key) => _locks.Count > 0 && _locks.ContainsKey(PlaceOf(key));

    public bool HasLocks(bool onlyInDoubt) => _locks.Count > 0 && (!onlyInDoubt || _locks.Values.Any(static holder => holder.IsInDoubt));

    /// <summary>Whether a transaction that comes now has to wait for a key: one that took it ahead of who waits could keep those waiting for ever.</summary>
    public bool IsContended(string key) => IsLocked(key) || _wanted.ContainsKey(PlaceOf(key));

    public PreparedTransaction? HolderOf(string key) => _locks.GetValueOrDefault(PlaceOf(key));

    /// <summary>Whether a part that comes now cannot have its keys. One that locks nothing delays no waiter, so it passes the queue.</summary>
    public bool Blocks(TransactionMessage part)
    {
        foreach (TransactionStep step in part.OwnSteps)
        {
            if (part.RunsLast ? IsLocked(step.Key) : IsContended(step.Key))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a call asks again for a vote that was given. It runs nothing, and its coordinator may be unable to end without it.</summary>
    public bool HasVoted(Call call)
    {
        if (call.Purpose != CallPurpose.GroupWork || call.Arguments.Length <= TransactionId.Bytes)
        {
            return false;
        }

        var reader = new WireReader(call.Arguments.Span[1..]);
        return _prepared.ContainsKey(TransactionId.Read(ref reader));
    }

    /// <summary>Whether it has been prepared or is over, so that a request to prepare it runs nothing and needs no key.</summary>
    public bool HasSeen(TransactionId id) => _prepared.ContainsKey(id) || Tombstones.Contains(id);

    /// <summary>Whether a waiter is only answered when its turn comes, and runs nothing.</summary>
    public bool NeedsNoKey(Waiter waiter, long logTime) => waiter.IsOverdue(logTime) || (waiter.Message is PreparePart part && HasSeen(part.Id));

    public bool CanRun(Waiter waiter, long logTime) => NeedsNoKey(waiter, logTime) || !waiter.Keys.Any(IsLocked);

    /// <summary>
    /// Whether a query must wait, because a transaction may be committed, and even answered, that has not changed its keys here yet. One that was prepared behind the query's read index got its vote after the
    /// query came, so the query stands in front of it. The coordinator's own keys change with the decision, unless it has delegated that.
    /// </summary>
    public bool HoldsBack(Call query, Slot readIndex)
    {
        if (_locks.Count == 0 || query.Purpose == CallPurpose.GroupQuestion)
        {
            return false;
        }

        // These report the lock, which may be what the caller is looking for.
        if (query.Scan is { InspectsOutbox: true } or { IsAboutUnique: true } or { ReadsClaim: true })
        {
            return false;
        }

        if (query.Scan?.Keys is { } chosen)
        {
            return Array.Exists(chosen.All, IsLockedInDoubt);
        }

        return query.Scan is { IsForKey: false } ? _prepared.Values.Any(IsInDoubt) : IsLockedInDoubt(query.Key);

        bool IsLockedInDoubt(string key) => _locks.TryGetValue(PlaceOf(key), out PreparedTransaction? holder) && IsInDoubt(holder);

        bool IsInDoubt(PreparedTransaction transaction) => transaction.IsInDoubt && transaction.Slot <= readIndex;
    }

    /// <summary>Keeps a transaction and locks its keys, which must be free.</summary>
    public void Add(PreparedTransaction transaction)
    {
        LastCoordinated = Math.Max(LastCoordinated, transaction.IsCoordinatedHere ? transaction.Slot.Value : 0);
        LastParticipated = Math.Max(LastParticipated, transaction.IsDecidedHere ? 0 : transaction.Slot.Value);
        bool isNew = _prepared.TryAdd(transaction.Id, transaction);
        foreach (KeyChange change in transaction.Effects?.Changes ?? [])
        {
            isNew &= _locks.TryAdd(change.Key, transaction);
        }

        if (transaction.IsDecidedHere)
        {
            Changed?.Add(transaction.Id);
        }

        Timers += transaction.Effects?.Output.Timers.Length ?? 0;
        Invariant.Require(isNew, $"transaction {transaction.Id} or one of its keys is there already");
    }

    /// <summary>Drops a transaction and frees its keys.</summary>
    public void Remove(PreparedTransaction transaction)
    {
        bool wasThere = _prepared.Remove(transaction.Id);
        foreach (KeyChange change in transaction.Effects?.Changes ?? [])
        {
            wasThere &= _locks.Remove(change.Key);
        }

        Changed?.Add(transaction.Id);
        Timers -= transaction.Effects?.Output.Timers.Length ?? 0;
        Invariant.Require(wasThere, $"transaction {transaction.Id} or one of its locks is missing");
    }

    /// <summary>False if the queue is full.</summary>
    public bool TryAdd(Waiter waiter)
    {
        if (_waiters.Count >= MostWaiters || (_waiters.Count > 0 && _waitingBytes + waiter.Arguments.Length > MostWaitingBytes))
        {
            return false;
        }

        bool isNew = _waiters.TryAdd(waiter.Slot, waiter);
        Invariant.Require(isNew, $"two waiters of slot {waiter.Slot}");
        Count(waiter, 1);
        return true;
    }

    public void Remove(Waiter waiter)
    {
        bool wasThere = _waiters.Remove(waiter.Slot);
        Count(waiter, -1);
        Invariant.Require(wasThere && (_waiters.Count > 0 || (_wanted.Count == 0 && _waitingBytes == 0)), $"{_waiters.Count} waiters want {_wanted.Count} keys with {_waitingBytes} bytes");
    }

    public void Clear()
    {
        Array.ForEach<PreparedTransaction>([.. Prepared], Remove);
        Array.ForEach<Waiter>([.. _waiters.Values], Remove);
        Tombstones = new();
    }

    private void Count(Waiter waiter, int sign)
    {
        _waitingBytes += sign * waiter.Arguments.Length;
        foreach (string place in waiter.Keys.Select(PlaceOf))
        {
            if ((_wanted[place] = _wanted.GetValueOrDefault(place) + sign) == 0)
            {
                _wanted.Remove(place);
            }
        }
    }
}
