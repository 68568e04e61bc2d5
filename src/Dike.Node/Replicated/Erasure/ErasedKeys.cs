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

    private const int EntryBytes = 96;

    private readonly Dictionary<ulong, long> _times = [];
    private readonly SortedSet<(long Time, ulong Tag)> _byTime = [];

    public int Count => _times.Count;

    /// <summary>An estimate. Not replicated.</summary>
    public long MemoryBytes => (long)Count * EntryBytes;

    /// <summary>A copy, oldest first.</summary>
    public (long Time, ulong Tag)[] ToArray() => [.. _byTime];

    public bool Contains(ulong tag) => _times.ContainsKey(tag);

    /// <summary>Adds or renews a key. A full table drops its oldest.</summary>
    public void Add(ulong tag, long time)
    {
        Remove(tag);
        if (Count == MaxCount)
        {
            Remove(_byTime.Min.Tag);
        }

        _times.Add(tag, time);
        _byTime.Add((time, tag));
        Invariant.Require(Count == _byTime.Count && Count <= MaxCount, $"{Count} erased keys, {_byTime.Count} by time");
    }

    public void Remove(ulong tag)
    {
        if (_times.Remove(tag, out long time))
        {
            _byTime.Remove((time, tag));
        }
    }

    /// <summary>Drops the old keys. One that still has a message is renewed instead, or a retry of its dead letter would create it.</summary>
    public void Expire(long logTime, OutboxTable outbox, string ring)
    {
        if (Count == 0 || logTime - _byTime.Min.Time < KeepTicks + DelayTicks)
        {
            return;
        }

        IEnumerable<OutboxItem> messages = outbox.DeadLetters.All.Concat(outbox.Inbox.All).Where(item => item.Sender is not null);
        HashSet<ulong> addressed = [.. messages.Select(item => KeyTag.Of(ring, item.Key))];
        while (Count > 0 && logTime - _byTime.Min.Time >= KeepTicks)
        {
            ulong tag = _byTime.Min.Tag;
            if (addressed.Contains(tag))
            {
                Add(tag, logTime);
            }
            else
            {
                Remove(tag);
            }
        }
    }
}
