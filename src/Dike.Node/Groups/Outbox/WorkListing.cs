using System.Collections.Immutable;
using System.Globalization;
using Dike.Inspection;
using Dike.Node.Replicated;
using Dike.Outboxes;

namespace Dike.Node.Groups;

/// <summary>Describes pending work for an operator, with the attempts and errors that only the leader knows. Only reads.</summary>
internal sealed class WorkListing(AppliedRing applier, OutboxJob job)
{
    public static OutboxEntryKind KindOf(OutboxItem item) => item.Kind switch
    {
        WorkKind.Wait => OutboxEntryKind.Request,
        WorkKind.Message => OutboxEntryKind.Message,
        WorkKind.ParkedEvent => OutboxEntryKind.Event,
        WorkKind.Effect => OutboxEntryKind.Effect,
        WorkKind.FailedTimer => OutboxEntryKind.Timer,
        WorkKind.Received => OutboxEntryKind.Received,
        _ => OutboxEntryKind.Result,
    };

    /// <param name="item">The item.</param>
    /// <param name="head">Of its outbox.</param>
    /// <param name="nameOf">Finds a method of the group's own machine by its tag.</param>
    public static string MethodOf(OutboxItem item, OutboxHead head, Func<uint, string?> nameOf) => item.Kind switch
    {
        WorkKind.Message => head.Signatures.GetValueOrDefault(item.SignatureId)?.Method,
        WorkKind.ParkedEvent => item.PeerRing,
        _ => item.Ask?.Command ?? nameOf(item.Method),
    } ?? NumberOf(item);

    public DikeOutboxEntry Describe(OutboxItem item, long utcTicks)
    {
        (int attempts, string? error) = job.Describe(item);
        string method = MethodOf(item, applier.Outbox.Head, tag => applier.Contract.Find(tag)?.Name);
        string id = new OutboxEntryId(applier.Description.Group.Value, item.Sequence).ToString();
        return new DikeOutboxEntry(id, KindOf(item), applier.Description.Ring, item.Key, method)
        {
            IsDeadLetter = item.Failure is not null,
            PeerRing = item.PeerRing,
            PeerKey = item.PeerKey,
            EffectId = item.Kind is WorkKind.Effect or WorkKind.Result or WorkKind.ParkedEvent ? item.EffectId : null,
            Age = new TimeSpan(Math.Max(0, utcTicks - item.Since)),
            Attempts = attempts,
            LastError = error,
        };
    }

    public KeyWork Of(string key, long utcTicks)
    {
        OutboxTable table = applier.Outbox;
        ItemList[] lists = [table.DeadLetters, table.Effects, table.Messages, table.Inbox, table.Waits];
        ILookup<bool, OutboxItem> byFailure = lists.SelectMany(list => list.All).Where(item => item.Key == key)
            .ToLookup(item => item.Failure is not null);
        IEnumerable<OutboxItem> failingFirst = byFailure[false].OrderBy(item => (job.Describe(item).Error is null, item.Sequence));
        List<(string Machine, string Text)> schemas = [(applier.Contract.Name, applier.Type.Schema.Text)];
        ImmutableArray<KeyWork.Item> items =
        [
            .. byFailure[true].Take(KeyWork.MostItems + 1).Concat(failingFirst.Take(KeyWork.MostItems + 1))
                .Select(item => new KeyWork.Item(Describe(item, utcTicks), ArgumentsOf(item, schemas))),
        ];
        ImmutableArray<KeyWork.Scheduled> timers = [.. applier.Timers.Of(key).Take(KeyWork.MostItems + 1).Select(Describe)];
        return new KeyWork(table.Head.IsPaused, applier.Transactions.IsLocked(key), [.. schemas], items, timers);
    }

    private static string NumberOf(HeldCommand call) => call.Method.ToString("x8", CultureInfo.InvariantCulture);

    private KeyWork.Scheduled Describe(PendingTimer timer) => new(
        applier.Contract.Find(timer.Method)?.Name ?? NumberOf(timer),
        timer.PlansAfter == 0 ? timer.Id.Due : 0,
        timer.Every?.Text ?? "",
        KeyWork.CallBytes.Of(0, timer.Arguments));

    private KeyWork.CallBytes ArgumentsOf(OutboxItem item, List<(string Machine, string Text)> schemas)
    {
        // The bytes of these are not the arguments of the method that their entry names.
        if (item is { Kind: WorkKind.ParkedEvent or WorkKind.Wait } or { Ask.IsReply: true } or { Kind: WorkKind.Result, Ask: not null })
        {
            return default;
        }

        if (item.Kind != WorkKind.Message)
        {
            return KeyWork.CallBytes.Of(0, item.Arguments);
        }

        if (applier.Outbox.Head.Signatures.GetValueOrDefault(item.SignatureId) is not { } target)
        {
            return default;
        }

        if (!schemas.Contains((target.Machine, target.Schema)))
        {
            schemas.Add((target.Machine, target.Schema));
        }

        return KeyWork.CallBytes.Of(schemas.IndexOf((target.Machine, target.Schema)), item.Arguments);
    }
}
