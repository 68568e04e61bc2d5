using System.Collections.Immutable;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A group's retained events and its consumers' positions. Replicated state, changed only while an entry is applied.</summary>
internal sealed class EventLog
{
    private const int Buckets = 1_024;

    // Trimmed, for the keys of each hash bucket. Not replicated: a loaded snapshot starts all buckets at its own value.
    private long[]? _trimmedByBucket;

    // The sequences on either side of the last break or loaded snapshot. Not replicated.
    private (long Before, long After) _break;
    private long _logTime;
    private ulong _seed;
    private long _publishedBytes;

    /// <summary>Only a migration replaces it.</summary>
    public EventQueue Retained { get; set; } = new();

    /// <summary>The sequence of the last event ever, or 0.</summary>
    public long Last { get; private set; }

    /// <summary>The sequence of the last event that was dropped, or 0. A reader before it has missed events.</summary>
    public long Trimmed { get; private set; }

    public Retention Retention { get; private set; }

    public ImmutableArray<ConsumerPosition> Consumers { get; private set; } = [];

    /// <summary>If not, snapshots and backups have nothing of it.</summary>
    public bool IsUsed => Last > 0 || !Consumers.IsEmpty || Retention != default;

    /// <summary>What consumers keep beyond the retention. It counts towards the outbox's limit.</summary>
    public long PinnedBytes =>
        Retention != default && Retained.Bytes > Retention.Bytes && Retained[0].Sequence > Slowest?.Through ? Retained.Bytes - Retention.Bytes : 0;

    /// <summary>The consumer that keeps the most events, or null.</summary>
    public ConsumerPosition? Slowest { get; private set; }

    /// <summary>Changes whenever a quarter of the retention's bytes has been published. Not replicated.</summary>
    public long Generation => Retention == default ? 0 : 4 * _publishedBytes / Retention.Bytes;

    public FeedHead Head => new(Last, Trimmed, Retention, Consumers);

    /// <summary>No later event of a key was dropped. It can be far below <see cref="Trimmed"/>, so a busy key expires few others' cursors.</summary>
    public long TrimmedOf(string key) => _trimmedByBucket?[BucketOf(key)] ?? Trimmed;

    /// <summary>The log may have lost events up to now, so an earlier position needs its event as proof.</summary>
    public void NoteBreak() => _break = (Last, long.MaxValue);

    /// <summary>Whether a reader's position is surely one of this history. A position is always the sequence of an event, or 0.</summary>
    public bool HasPassed(long sequence)
    {
        if (sequence == 0 || sequence == Trimmed || sequence == _break.Before || (sequence >= _break.After && sequence < Trimmed))
        {
            return true;
        }

        int after = Retained.IndexAfter(sequence);
        return after > 0 && Retained[after - 1].Sequence == sequence;
    }

    /// <summary>Starts from a snapshot or a backup.</summary>
    public void Restore(FeedHead head)
    {
        (Last, Trimmed, Retention, _trimmedByBucket) = (head.Last, head.Trimmed, head.Retention, null);
        SetConsumers(head.Consumers);
        NoteBreak();
    }

    public ConsumerPosition? Find(string name)
    {
        foreach (ConsumerPosition consumer in Consumers)
        {
            if (consumer.Name == name)
            {
                return consumer;
            }
        }

        return null;
    }

    /// <inheritdoc cref="OutboxTable.BeginBatch"/>
    public void BeginBatch(long logTime, ulong seed)
    {
        (_logTime, _seed) = (logTime, seed);
        Trim();
    }

    /// <summary>
    /// Sequences follow log time. New events then come after every position, even if the group has lost the end of its log, or other code
    /// has replayed it and published fewer.
    /// </summary>
    public void Commit(OutboxItem draft)
    {
        Last = Math.Max(Last + 1, _logTime);
        _break.After = Math.Min(_break.After, Last);
        Retained.Add(new StoredEvent(Last, _seed, _logTime, draft.Key, draft.Method, draft.Arguments));
        _publishedBytes += Retained[^1].Bytes;
        Trim();
    }

    /// <summary>A leader's entries may be decided twice or late, and then change nothing.</summary>
    /// <returns>Whether it has changed something.</returns>
    public bool Apply(FeedCommand message)
    {
        bool hasChanged = message switch
        {
            ConfigureFeed settings => Configure(settings),
            Consumed done => Find(done.Name) is { } consumer && Put(consumer with { Through = Math.Max(consumer.Through, done.Through) }),
            _ => Obey(((ConsumerOrderMessage)message).Order),
        };
        Trim();
        return hasChanged;
    }

    private static int BucketOf(string key) => (int)(XxHash3.HashToUInt64(MemoryMarshal.AsBytes(key.AsSpan())) % Buckets);

    private void SetConsumers(ImmutableArray<ConsumerPosition> all) =>
        (Consumers, Slowest) = (all, all.Where(consumer => consumer.State != DikeConsumerState.Removed).MinBy(consumer => consumer.Through));

    private bool Configure(ConfigureFeed settings)
    {
        bool differs = Retention != settings.Retention;
        Retention = settings.Retention;
        foreach (string name in settings.Consumers)
        {
            differs |= Put(Find(name) ?? new(name));
        }

        return differs;
    }

    private bool Obey(ConsumerOrder order)
    {
        ConsumerPosition? known = Find(order.Name);
        if (order.Action == ConsumerAction.Skip)
        {
            return known is not null && Retained.After(known.Through).FirstOrDefault() is { Sequence: > 0 } next && next.Id == order.Event
                && Put(known with { Through = next.Sequence });
        }

        DikeConsumerState state = order.Action == ConsumerAction.Resume ? DikeConsumerState.Running
            : order.Action == ConsumerAction.Pause && known?.State != DikeConsumerState.Removed ? DikeConsumerState.Paused
            : DikeConsumerState.Removed;
        return Put((known ?? new(order.Name)) with { State = state });
    }

    private bool Put(ConsumerPosition next)
    {
        ConsumerPosition? known = Find(next.Name);
        Invariant.Require(next.Through >= (known?.Through ?? 0), $"{known} goes back to {next.Through}");
        SetConsumers(known is null ? Consumers.Add(next) : Consumers.Replace(known, next));
        return next != known;
    }

    private void Trim()
    {
        while (Retained.Count > 0 && Retention != default && Retained[0].Sequence <= (Slowest?.Through ?? Last)
            && (Retained.Bytes > Retention.Bytes || _logTime - Retained[0].Time > Retention.Ticks))
        {
            StoredEvent dropped = Retained.RemoveFirst();
            _trimmedByBucket ??= [.. Enumerable.Repeat(Trimmed, Buckets)];
            Trimmed = _trimmedByBucket[BucketOf(dropped.Key)] = dropped.Sequence;
        }
    }
}
