using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The results that a group keeps by idempotency key. Replicated state, changed only while an entry is applied. A key is never dropped early:
/// the leader refuses new keys instead. Owned by the <see cref="SessionTable"/>, which tells it of results that come later.
/// </summary>
internal sealed class IdempotencyTable
{
    private const int MostSearchedTags = 64;

    private readonly Dictionary<CommandId, IdempotencyRecord> _unfinished = [];
    private readonly Dictionary<UInt128, LocalPart> _local = [];

    // How often the final results name each layout but 0.
    private readonly Dictionary<ulong, int> _layouts = [];
    private PackedResults _packed = PackedResults.InMemory();
    private OwnerIndex? _owners;
    private long _localBytes;
    private long _changes;

    // Far above its limit, each refused call would walk much of the table.
    private (long Excess, long Changes, long From) _room;

    /// <summary>Told of each record that comes or goes, for a <see cref="ChangeTracker"/>.</summary>
    public Action<IdempotencyRecord, bool>? Noted { get; set; }

    public int Count => _packed.Count;

    /// <summary>Their memory on this node. Replicas may differ, so apply must not depend on it.</summary>
    public long Bytes => _packed.Bytes + _localBytes;

    /// <summary>The part of <see cref="Bytes"/> that is in memory even if the records are on disk.</summary>
    public long LocalBytes => _localBytes;

    /// <summary>The sum of the retentions, in seconds, of the new keys that this process has seen. For forecasts; not replicated.</summary>
    public long KeySeconds { get; set; }

    /// <summary>Their replicated parts as they are now, whatever changes later, in the order in which they expire.</summary>
    public IEnumerable<IdempotencyRecord> All => _packed.All;

    public IEnumerable<IdempotencyRecord> ForBackup => All.Where(IsBackedUp);

    public int CountForBackup => Count - _unfinished.Values.Count(record => !IsBackedUp(record));

    public static StoredResult Reused(Slot slot) => StoredResult.Rejected(
        slot,
        CallExtras.ReusedCode,
        "The idempotency key was used before with another command or other arguments. This call was not applied. "
        + "If it repeats that first call in another form, check whether the first took effect: another key would run it again.");

    public static PackedResults OpenPacked(DiskRecords disk) =>
        new(new DiskMap(disk, RecordSpace.Results), new DiskMap(disk, RecordSpace.ResultIds), PackedResults.IdBytes);

    /// <summary>Keeps all records on disk from now on.</summary>
    public void MoveTo(DiskRecords disk)
    {
        IEnumerable<IdempotencyRecord> records = All;
        _packed = OpenPacked(disk);
        foreach (IdempotencyRecord record in records)
        {
            _packed.Add(record);
        }
    }

    /// <summary>Writes what a start could otherwise learn only by reading every record from the disk.</summary>
    public void WriteSummary(WireWriter writer)
    {
        writer.Int32(_unfinished.Count);
        foreach (UInt128 id in _unfinished.Values.Select(record => record.Id).Order())
        {
            writer.UInt128(id);
        }

        foreach ((ulong layout, int uses) in _layouts.Where(uses => uses.Value > 0).OrderBy(uses => uses.Key))
        {
            writer.UInt64(layout);
            writer.Int32(uses);
        }
    }

    public void ReadSummary(WireReader reader)
    {
        for (int left = reader.Int32(); left > 0; left--)
        {
            IdempotencyRecord record = _packed.Find(reader.UInt128()) ?? throw new InvalidFrameException("an idempotency key is missing");
            _unfinished.Add(record.Origin, record);
            AddLocal(record.Id, new LocalPart(null, null));
        }

        while (reader.Remaining > 0)
        {
            _layouts.Add(reader.UInt64(), reader.Int32());
        }
    }

    public IdempotencyRecord? Find(UInt128 id)
    {
        IdempotencyRecord? record = _packed.Find(id);
        return record is not null && _local.TryGetValue(id, out LocalPart? local)
            ? record with { Result = record.Result with { Reply = local.Reply, LocalMessage = local.Message } }
            : record;
    }

    /// <summary>The layouts other than 0 that the results name.</summary>
    public IEnumerable<ulong> Layouts(bool forBackup) =>
        StoredResult.LayoutsOf(_unfinished.Values.Where(record => !forBackup || IsBackedUp(record)).Select(record => record.Result))
            .Where(layout => layout != 0).Concat(_layouts.Where(uses => uses.Value > 0).Select(uses => uses.Key));

    /// <summary>The records with any of some <see cref="KeyTag"/>s, in no order and perhaps twice, until the table changes.</summary>
    /// <param name="tags">The tags.</param>
    /// <param name="headroom">The free bytes of the heap. If an index may not fit into them, each search reads all records.</param>
    public IEnumerable<IdempotencyRecord> OwnedBy(HashSet<ulong> tags, Func<long>? headroom)
    {
        // One pass costs less than the searches of a purge for all its keys.
        if (tags.Count > MostSearchedTags || (_owners is null && headroom?.Invoke() < Bytes))
        {
            return All.Where(HasTag);
        }

        _owners ??= new(All);
        return tags.Order().SelectMany(_owners.Find).Select(id => _packed.Find(id)!).Where(HasTag);

        bool HasTag(IdempotencyRecord record) => record.Result.Owners.Any(tags.Contains);
    }

    /// <summary>Frees the memory that <see cref="OwnedBy"/> takes.</summary>
    public void DropOwnerIndex() => _owners = null;

    public StoredResult? FindUnfinished(CommandId origin) => _unfinished.GetValueOrDefault(origin)?.Result;

    public bool IsOpenTicket(long slot, CommandId origin) =>
        FindUnfinished(origin) is { Status: CallStatus.Deferred } ticket && ticket.Slot == slot;

    /// <summary>The log time from which the records take less than <paramref name="maxBytes"/>; 0 if they do now.</summary>
    public long HasRoomFrom(long maxBytes)
    {
        long excess = Bytes - maxBytes;
        if (excess >= 0 && (_room.Excess, _room.Changes) != (excess, _changes))
        {
            _room = (excess, _changes, ExpiryOf(excess));
        }

        return excess < 0 ? 0 : _room.From;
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

        _packed.Add(record);
        Note(record, 1);
        if (record.Result.IsDeferred)
        {
            _unfinished.Add(record.Origin, record);
        }

        if (record.Result is not { Reply: null, LocalMessage: null, IsDeferred: false })
        {
            AddLocal(record.Id, new LocalPart(record.Result.Reply, record.Result.LocalMessage));
        }

        Invariant.Require(_unfinished.Count <= _local.Count && _local.Count <= Count, $"the indexes of {Count} keys differ");
    }

    /// <summary>Takes the next result of a call that had deferred its reply or waited. Does nothing if the call had no key.</summary>
    public void Advance(CommandId origin, StoredResult result)
    {
        if (_unfinished.TryGetValue(origin, out IdempotencyRecord? record))
        {
            Invariant.Require(Find(record.Id) is { Result.IsDeferred: true }, $"the final result of {origin} would change");
            Put(record with { Result = result.Ending(record.Result) });
        }
    }

    /// <summary>For a change set. Does nothing if the key has no record.</summary>
    public void Remove(UInt128 id) => Remove(Find(id));

    public void Expire(long logTime)
    {
        while (_packed.FirstExpired(logTime) is { } oldest)
        {
            Remove(oldest);
        }
    }

    /// <summary>A command that waits for a lock is not in a backup, so its key must be free after a restore.</summary>
    private static bool IsBackedUp(IdempotencyRecord record) => record.Result.Status != CallStatus.Waiting;

    private void Remove(IdempotencyRecord? record)
    {
        if (record is null)
        {
            return;
        }

        _packed.Remove(record);
        Note(record, -1);
        _localBytes -= _local.Remove(record.Id, out LocalPart? local) ? local.Bytes : 0;
        bool wasThere = !record.Result.IsDeferred || _unfinished.Remove(record.Origin);
        Invariant.Require(wasThere && (Count > 0 || Bytes == 0), $"{Count} idempotency keys with {Bytes} bytes");
    }

    private void AddLocal(UInt128 id, LocalPart local)
    {
        _local.Add(id, local);
        _localBytes += local.Bytes;
        local.Reply?.OnEnded = reply => _localBytes += ReferenceEquals(_local.GetValueOrDefault(id), local) ? reply.Value.Length : 0;
    }

    private void Note(IdempotencyRecord record, int uses)
    {
        _changes++;
        Noted?.Invoke(record, uses > 0);
        _owners?.Note(record, isAdded: uses > 0);
        foreach (ulong layout in (ReadOnlySpan<ulong>)[record.Result.PrintLayout, record.Result.ValueLayout])
        {
            if (layout != 0 && !record.Result.IsDeferred)
            {
                _layouts[layout] = _layouts.GetValueOrDefault(layout) + uses;
            }
        }
    }

    private long ExpiryOf(long bytes) =>
        _packed.Sizes.First(record => (bytes -= record.Bytes + (_local.GetValueOrDefault(record.Id)?.Bytes ?? 0)) < 0).Expires;

    /// <summary>What only this process has of a result. An unfinished record has one too, which counts its objects.</summary>
    private sealed record LocalPart(RunningReply? Reply, string? Message)
    {
        private const int ObjectBytes = 256;

        public long Bytes => ObjectBytes + (Reply?.Value.Length ?? 0) + (sizeof(char) * (long)(Message?.Length ?? 0));
    }
}
