using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// A group's pending work: messages to deliver, effects to run, what has arrived and waits for its slot, and dead letters. Replicated state,
/// changed only while an entry is applied. It has no limit of its own, because leaders refuse work before the log.
/// </summary>
internal sealed class OutboxTable
{
    private const int MaxFailureLength = 500;
    private const int SequencesPerSlot = 64;

    private readonly SortedDictionary<string, Queue<long>> _inboxes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<long>> _effectsByKey = new(StringComparer.Ordinal);
    private long _logTime;
    private long _slotStart;
    private ulong _seed;

    public OutboxHead Head { get; set; } = new();

    public ItemList Messages { get; } = new();

    public ItemList Effects { get; } = new();

    /// <summary>Received messages and results. They stay only while a transaction locks their key.</summary>
    public ItemList Inbox { get; } = new();

    public ItemList DeadLetters { get; } = new();

    public int Count => Messages.Count + Effects.Count + Inbox.Count + DeadLetters.Count;

    public long Bytes => Messages.Bytes + Effects.Bytes + Inbox.Bytes + DeadLetters.Bytes;

    /// <summary>Whether a leader has something to do.</summary>
    public bool HasWork => Messages.Count + Inbox.Count > 0 || (Effects.Count > 0 && !Head.IsPaused);

    /// <summary>The keys that have items in the <see cref="Inbox"/>, with the number of those.</summary>
    public IEnumerable<(string Key, int Count)> Receivers => _inboxes.Select(inbox => (inbox.Key, inbox.Value.Count));

    /// <summary>No message has arrived after this slot. Not replicated: a loaded snapshot gives its own slot.</summary>
    public long LastReceived { get; set; }

    /// <summary>Counts operators' orders, and those among them that end the waits for retries, so that a leader notices. Not replicated.</summary>
    public (int All, int Retries) Orders { get; set; }

    /// <summary>A copy of all items, list by list.</summary>
    public OutboxItem[] ToArray() => Count == 0 ? [] : [.. Messages.All, .. Effects.All, .. Inbox.All, .. DeadLetters.All];

    public ItemList ListOf(OutboxItem item) => item.Failure is not null ? DeadLetters
        : item.Kind == WorkKind.Message ? Messages
        : item.Kind == WorkKind.Effect ? Effects
        : Inbox;

    /// <param name="logTime">That of the batch.</param>
    /// <param name="seed">Random, and different for each group.</param>
    public void BeginBatch(long logTime, ulong seed) => (_logTime, _slotStart, _seed) = (logTime, logTime, seed);

    /// <summary>
    /// Gives each slot its own range of sequences, so that a skipped command, or one that other code replays, does not renumber the items of the
    /// next. The ranges follow log time, so that a group which lost the end of its log does not use a delivered sequence again.
    /// </summary>
    public void BeginSlot()
    {
        _slotStart = (Math.Max(_slotStart, Head.LastSequence) | (SequencesPerSlot - 1)) + 1;
        Head.LastSequence = Head.LastSequence == 0 ? 0 : _slotStart;
    }

    public void Commit(in OutboxDraft draft)
    {
        Head.Id = Head.Id == 0 ? Math.Max(_seed, 1) : Head.Id;
        if (draft.Signature is { } signature)
        {
            Head.Signatures[signature.Id] = signature;
        }

        long sequence = NextSequence();
        Add(draft.Item with { Sequence = sequence, Since = _logTime, Source = (Head.Id, sequence) });
    }

    /// <summary>Adds an item to the end of its list, under a new sequence.</summary>
    public void Append(OutboxItem item) => Add(item with { Sequence = NextSequence(), Since = _logTime });

    public void Add(OutboxItem item)
    {
        Invariant.Require(item.Sequence <= Head.LastSequence && item.Kind < WorkKind.Cancellation, $"{item.Kind} {item.Sequence}");
        ItemList list = ListOf(item);
        list.Add(item);
        if (list == Inbox)
        {
            (_inboxes.GetValueOrDefault(item.Key) ?? (_inboxes[item.Key] = new())).Enqueue(item.Sequence);
        }

        if (item.IsAwaited)
        {
            List<long> ofKey = CollectionsMarshal.GetValueRefOrAddDefault(_effectsByKey, item.Key, out _) ??= new(1);
            ofKey.Insert(~ofKey.BinarySearch(item.Sequence), item.Sequence);
        }
    }

    public void AddDeadLetter(OutboxItem item, string reason) => Append(item with { Failure = Shorten(reason) });

    /// <summary>An error's text as it is stored: bounded, and valid UTF-16.</summary>
    public static string Shorten(string error) => string.Concat(error.EnumerateRunes().Take(MaxFailureLength));

    /// <summary>Takes out a message, an effect or a dead letter. Null if it is gone already.</summary>
    public OutboxItem? Remove(long sequence)
    {
        OutboxItem? item = Messages.Remove(sequence) ?? Effects.Remove(sequence) ?? DeadLetters.Remove(sequence);
        Unindex(item);
        if (Messages.Count == 0)
        {
            Head.Signatures.Clear();
        }

        return item;
    }

    /// <summary>Takes out an item of any list.</summary>
    public void Drop(OutboxItem item)
    {
        if (ListOf(item) != Inbox)
        {
            Remove(item.Sequence);
            return;
        }

        Unindex(Inbox.Remove(item.Sequence));
        _inboxes[item.Key] = new(_inboxes[item.Key].Where(sequence => sequence != item.Sequence));
        if (_inboxes[item.Key].Count == 0)
        {
            _inboxes.Remove(item.Key);
        }
    }

    /// <summary>The oldest item in a key's inbox, or null.</summary>
    public OutboxItem? Peek(string key) => _inboxes.TryGetValue(key, out Queue<long>? inbox) ? Inbox.Find(inbox.Peek()) : null;

    /// <inheritdoc cref="Peek"/>
    public OutboxItem? Take(string key)
    {
        if (!_inboxes.TryGetValue(key, out Queue<long>? inbox))
        {
            return null;
        }

        OutboxItem? item = Inbox.Remove(inbox.Dequeue());
        Unindex(item);
        _ = inbox.Count == 0 && _inboxes.Remove(key);
        Invariant.Require(item?.Key == key && (Inbox.Count == 0) == (_inboxes.Count == 0), $"{Inbox.Count} items in {_inboxes.Count} inboxes");
        return item;
    }

    /// <summary>The key's effects still run, but their results must not reach a state that did not start them.</summary>
    public void Forget(string key)
    {
        foreach (long sequence in _effectsByKey.Remove(key, out List<long>? awaited) ? awaited : Enumerable.Empty<long>())
        {
            OutboxItem item = (Effects.Find(sequence) ?? Inbox.Find(sequence) ?? DeadLetters.Find(sequence))!;
            ListOf(item).Replace(item with { IsOrphan = true });
        }
    }

    private long NextSequence() => Head.LastSequence = Math.Max(Head.LastSequence, _slotStart) + 1;

    private void Unindex(OutboxItem? item)
    {
        if (item is { IsAwaited: true })
        {
            List<long> ofKey = _effectsByKey[item.Key];
            ofKey.RemoveAt(ofKey.BinarySearch(item.Sequence));
            _ = ofKey.Count == 0 && _effectsByKey.Remove(item.Key);
        }
    }
}
