using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The keys that were erased and not created again, so that a late message cannot bring one back. It holds only a <see cref="KeyTag"/> and a
/// log time for each. The limits are constants, because they are applied. Needs <see cref="FeatureLevels.ErasedKeys"/>.
/// </summary>
internal sealed class ErasedKeys
{
    public const int MaxCount = 100_000;
    public const long KeepTicks = 30 * TimeSpan.TicksPerDay;

    /// <summary>An expiry reads the whole outbox, so it waits this much longer and takes many keys at once.</summary>
    private const long DelayTicks = TimeSpan.TicksPerHour;

    /// <summary>One sort by time serves this fraction of the keys, or all of a small table.</summary>
    private const int OldestShare = 8;

    private const int LeastOldest = 256;

    private readonly TagTable _times = new();

    // In order, all keys up to the last one here, from _nextOldest on. Some may have been removed or renewed since.
    private (long Time, ulong Tag)[] _oldest = [];
    private int _nextOldest;

    public int Count => _times.Count;

    /// <summary>An estimate. Not replicated.</summary>
    public long MemoryBytes => _times.MemoryBytes;

    /// <summary>A copy, oldest first.</summary>
    public (long Time, ulong Tag)[] ToArray()
    {
        (long Time, ulong Tag)[] all = [.. _times.Sorted().Select(static entry => (entry.Value, entry.Key))];
        Array.Sort(all);
        return all;
    }

    public bool Contains(ulong tag) => _times.Find(tag) is not null;

    /// <summary>Fills the empty table from a snapshot.</summary>
    public void Load(IEnumerable<(long Time, ulong Tag)> keys)
    {
        _times.Load(keys.Select(static key => KeyValuePair.Create(key.Tag, key.Time)));
        _oldest = [];
        Invariant.Require(Count <= MaxCount, $"{Count} erased keys");
    }

    /// <summary>Adds or renews a key. A full table drops its oldest.</summary>
    public void Add(ulong tag, long time)
    {
        if (Count == MaxCount && !Contains(tag))
        {
            Remove(Oldest().Tag);
        }

        Put(tag, time);
        Invariant.Require(Count <= MaxCount, $"{Count} erased keys");
    }

    /// <summary>The same without the limit, because a change set may bring the removals later.</summary>
    public void Put(ulong tag, long time)
    {
        _times.Set(tag, time);
        if (_oldest.Length > 0 && (time, tag).CompareTo(_oldest[^1]) <= 0)
        {
            _oldest = [];
        }
    }

    /// <inheritdoc cref="TagTable.Noted"/>
    public void Follow(Action<KeyValuePair<ulong, long>, bool>? note) => _times.Noted = note;

    public void Remove(ulong tag) => _times.Remove(tag);

    public bool IsDue(long logTime) => Count > 0 && logTime - Oldest().Time >= KeepTicks + DelayTicks;

    /// <summary>Drops the old keys. One that still has a message is renewed instead, or a retry of its dead letter would create it.</summary>
    public void Expire(long logTime, OutboxTable outbox, string ring, bool renewsAll = false)
    {
        if (!IsDue(logTime))
        {
            return;
        }

        IEnumerable<OutboxItem> messages = outbox.DeadLetters.All.Concat(outbox.Inbox.All).Where(item => item.Sender is not null);
        HashSet<ulong> addressed = [.. messages.Select(item => KeyTag.Of(ring, item.Key))];
        while (Count > 0 && logTime - Oldest().Time >= KeepTicks)
        {
            ulong tag = Oldest().Tag;
            if (renewsAll || addressed.Contains(tag))
            {
                Add(tag, logTime);
            }
            else
            {
                Remove(tag);
            }
        }
    }

    private (long Time, ulong Tag) Oldest()
    {
        while (_nextOldest < _oldest.Length && _times.Find(_oldest[_nextOldest].Tag) != _oldest[_nextOldest].Time)
        {
            _nextOldest++;
        }

        if (_nextOldest >= _oldest.Length)
        {
            _oldest = ToArray()[..Math.Min(Count, Math.Max(LeastOldest, Count / OldestShare))];
            _nextOldest = 0;
        }

        return _oldest[_nextOldest];
    }
}
