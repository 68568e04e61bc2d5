using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using Dike.Backup;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Shards.Backup;

/// <summary>
/// Gives a spool the records that a group had at one slot, while commands continue. It holds on to the table and not to the replica,
/// so it outlives a lost leadership, an installed snapshot and the replica's removal from this node.
/// </summary>
internal sealed class GroupCapture
{
    /// <summary>A smaller state is copied after its head, which saves the header of a second chunk.</summary>
    private const int SmallBytes = 1024;

    private readonly BackupSpool _spool;
    private readonly GroupDescription _group;
    private readonly StateTable _states;

    /// <summary>Null if the states are not wanted.</summary>
    private readonly StateCursor? _cursor;

    private readonly FrozenRecords? _frozen;
    private readonly IEnumerator<BackupItem> _others;
    private readonly ArrayBufferWriter<byte> _head = new();
    private readonly WireWriter _writer;
    private long _counted;

    public GroupCapture(AppliedRing applier, BackupSpool spool, string node, RingParts parts)
    {
        (_spool, _group, _states) = (spool, applier.Description, applier.States);
        bool keepsTags = applier.Tables.Level >= FeatureLevels.ErasedKeys;
        (IEnumerable<BackupItem> Items, int Count, bool HasTags)[] kinds =
        [
            .. RecordKinds.All.Where(kind => parts.HasFlag(PartOf(kind)) && (keepsTags || kind is not (ErasureRecords or ErasedKeyRecords)))
                .Select(kind => (kind.Capture(applier.Tables, out int count), count, HasTags(kind))),
        ];
        bool hasStates = parts.HasFlag(RingParts.States);
        _frozen = hasStates ? _states.Dirty?.Freeze(applier.Applied) : null;
        IEnumerable<BackupItem> records = kinds.SelectMany(kind => kind.Items).Select(item => keepsTags ? item : item.WithoutTags());
        _others = records.Concat(_frozen is null ? [] : StatesOf(_frozen)).GetEnumerator();
        int timers = parts.HasFlag(RingParts.Timers) ? applier.Timers.Count : 0;
        OutboxSummary? outbox = parts.HasFlag(RingParts.Outbox) ? SummarizeOutbox(applier) : null;
        EventSummary? events = parts.HasFlag(RingParts.Events) ? SummarizeEvents(applier) : null;
        Summary = Summarize(applier, node, kinds.Sum(kind => kind.Count), timers, outbox, events) with
        {
            Keys = hasStates ? applier.States.Count : 0,
            NeedsFormat5 = NeedsFormat5(applier) || (keepsTags && kinds.Any(kind => kind is { HasTags: true, Count: > 0 })),
            NeedsFormat6 = NeedsFormat6(applier),
        };
        _writer = new WireWriter(_head);
        _cursor = hasStates ? new StateCursor(_states) : null;
        _states.Changing += hasStates && _frozen is null ? BeforeChange : null;
    }

    public int Group => _group.Group.Value;

    public PartitionSummary Summary { get; }

    /// <summary>Moves on by one record; false if none is left.</summary>
    public bool ExportNext()
    {
        try
        {
            if (_others.MoveNext())
            {
                Export(_others.Current);
                return true;
            }
        }
        catch (Exception error) when (error is IOException || HandlerFailure.IsOfTheProcess(error))
        {
            Fail("a record", error);
            return false;
        }

        return _frozen is null && ExportState(changing: null);
    }

    public void Detach()
    {
        _states.Changing -= BeforeChange;
        _frozen?.Release();
    }

    /// <summary>The format counts keys, timers, the outbox, events, and all other records.</summary>
    private static PartitionSummary Summarize(
        AppliedRing applier, string node, int besidesKeys, int timers, OutboxSummary? outbox, EventSummary? events) => new(
        applier.Description.Group.Value,
        node,
        applier.Applied.Value + applier.States.IndexOffset,
        applier.LogTime,
        applier.Sessions.Sorted().Select(session => session.Id.Start).Append(applier.Sessions.Horizon).Max(),
        applier.Version.Number,
        applier.States.Count,
        timers,
        NamesOf(applier.Timers.Methods, applier),
        besidesKeys - timers - (int)(outbox?.Items ?? 0) - (int)(events?.Items ?? 0))
        {
            HasLayouts = applier.Sessions.Idempotency.Layouts(forBackup: true).Any(),
            NeedsFormat4 = applier.Timers.Schedules > 0 || applier.Events.Consumers.Any(one => one.IsExtended) || ParkedTypes(applier).Any()
                || applier.Outbox.ToArray().Any(item => item.Ask is not null),
            Outbox = outbox,
            Events = events,
        };

    private static RingParts PartOf(RecordKind kind) => kind switch
    {
        TimerRecords => RingParts.Timers,
        OutboxHeadRecord or OutboxRecords or ErasedKeyRecords => RingParts.Outbox,
        FeedHeadRecord or EventRecords => RingParts.Events,
        _ => RingParts.Others,
    };

    private static bool HasTags(RecordKind kind) => kind is IdempotencyRecords or ErasureRecords or ErasedKeyRecords;

    private static bool NeedsFormat5(AppliedRing applier) => applier.Outbox.Effects.Stopped + applier.Outbox.DeadLetters.Stopped > 0
        || applier.Outbox.Effects.All.Concat(applier.Outbox.DeadLetters.All).Any(item => item.Control is not null)
        || applier.Timers.Origins > 0 || applier.Outbox.ToArray().Any(item => item.IdOrigin is not null);

    /// <summary>Any workflow counts, because only a pass over all states could tell the rules of their histories.</summary>
    private static bool NeedsFormat6(AppliedRing applier)
    {
        (int level, OutboxTable outbox) = (applier.Tables.Level, applier.Outbox);
        bool hasWorkflows = applier.Type.HasWorkflow && applier.States.Count + outbox.DeadLetters.Count > 0;
        bool hasFailedTimers = outbox.DeadLetters.TimerBytes + outbox.Inbox.TimerBytes > 0;
        return (level >= FeatureLevels.KeptSignals && hasWorkflows)
            || (level >= FeatureLevels.KeptTimers && hasFailedTimers)
            || applier.Events.Retained.WithDeletionsAfter(0).Any(one => one.IsDeletion);
    }

    private static EventSummary? SummarizeEvents(AppliedRing applier) => applier.Events is { IsUsed: true, Retained: var events }
        ? new EventSummary(events.After(0).Count(), NamesOf(events.After(0).Select(one => one.Type).Concat(ParkedTypes(applier)), applier))
        : null;

    private static IEnumerable<uint> ParkedTypes(AppliedRing applier) =>
        applier.Outbox.DeadLetters.All.Where(item => item.Kind == WorkKind.ParkedEvent).Select(item => item.Method);

    private static OutboxSummary? SummarizeOutbox(AppliedRing applier)
    {
        OutboxTable table = applier.Outbox;
        ILookup<bool, uint> byIsEffect = table.Effects.All.Concat(table.Inbox.All).Concat(table.DeadLetters.All).Concat(table.Waits.All)
            .Where(item => item.Kind is not (WorkKind.Message or WorkKind.ParkedEvent) && item.Method != AskNote.NoMethod)
            .ToLookup(item => item.Kind == WorkKind.Effect, item => item.Method);
        return !table.Head.IsUsed ? null : new OutboxSummary(
            table.Messages.Count + table.Inbox.Count + table.Waits.Count,
            table.Effects.Count,
            table.DeadLetters.Count,
            NamesOf(byIsEffect[false], applier),
            NamesOf(byIsEffect[true], applier));
    }

    private static ImmutableArray<string> NamesOf(IEnumerable<uint> methods, AppliedRing applier) =>
        [.. methods.Distinct().Select(tag => applier.Contract.Find(tag)?.Name ?? tag.ToString("x8", CultureInfo.InvariantCulture))];

    /// <summary>Records on disk stay as they were, so nothing is set aside, however slowly the client reads.</summary>
    private IEnumerable<BackupItem> StatesOf(FrozenRecords frozen)
    {
        frozen.Continue(long.MaxValue);
        if (frozen.Failure is var (key, failure))
        {
            Fail($"the state of key '{ErrorText.ShortKey(key)}'", failure);
            yield break;
        }

        foreach (KeyRecord record in CutState.Scan(frozen.Layer, [RecordSpace.States]).Select(one => PackedStates.Unpack(one, 0)))
        {
            yield return new BackupItem(BackupItemKind.State, record.Key, record.Bytes);
        }
    }

    private void BeforeChange(string key) => ExportState(key);

    /// <param name="changing">A key that is about to change, or null for the next one.</param>
    private bool ExportState(string? changing)
    {
        if (_cursor is null)
        {
            return false;
        }

        bool isRead = false;
        try
        {
            isRead = changing is null ? _cursor.TryNext(out KeyRecord record) : _cursor.TryTakeEarly(changing, out record);
            long growth = _cursor.Bytes - _counted;
            _counted += growth;

            // The first command on each partition-scoped state exports all of it, however fast the client reads.
            _spool.Count(growth - (isRead && record.Key.Length == 0 ? record.Bytes.Length : 0));
            if (isRead)
            {
                Export(new BackupItem(BackupItemKind.State, record.Key, record.Bytes));
            }
            else if (_cursor.Failure is var (key, failure))
            {
                Fail($"the state of key '{ErrorText.ShortKey(key)}'", failure);
            }
            else if (growth > 0)
            {
                _spool.CheckLimit();
            }
        }
        catch (Exception error) when (HandlerFailure.IsOfTheProcess(error))
        {
            // Running out of memory here costs the backup, not the replica.
            Fail("a state", error);
        }

        return isRead;
    }

    private void Fail(string what, Exception error) =>
        _spool.End($"{what} in ring '{_group.Ring}' cannot be exported: {error.GetType()}: {error.Message}");

    private void Export(BackupItem item)
    {
        ReadOnlySpan<byte> body = item.Body.Span;
        int copied = body.Length <= SmallBytes ? body.Length : 0;
        _head.ResetWrittenCount();
        item.WriteHead(_writer);
        _writer.Raw(body[..copied]);
        _spool.Add(_group.Group.Value, _head.WrittenSpan, body[copied..]);
    }
}
