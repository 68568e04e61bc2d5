using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>An item whose command or transaction has not committed yet.</summary>
/// <param name="Item">It has no sequence.</param>
/// <param name="Signature">Null unless it is a message.</param>
/// <param name="IsOwn">Whether the method is of the group's own machine, so that all replicas must have the same arguments. Not stored.</param>
internal readonly record struct OutboxDraft(OutboxItem Item, Signature? Signature, bool IsOwn = false)
{
    /// <summary>Of an erasure, the <see cref="CommandContext.DroppedWork"/>. Not stored.</summary>
    public string[]? DroppedWork { get; init; }

    public static OutboxDraft Of(CommandRequest request, CommandContext context, bool isForgotten, IdSecret? origin = null)
    {
        Signature? signature = request.Kind == RequestKind.Message ? Signature.Of(request.Machine!, request.Method) : null;
        WorkKind kind = KindOf(request.Kind);
        var item = new OutboxItem(kind, context.Key, request.Method.Tag, request.Arguments)
        {
            PeerRing = signature is null ? "" : request.To.Ring,
            PeerKey = request.To.Key,
            EffectId = request.Id,
            Stop = request.Stop,
            Control = request.Options is null ? null : new EffectControl(request.Options),
            SignatureId = signature?.Id ?? 0,
            IsOrphan = isForgotten && (kind == WorkKind.Effect || request.ReplyCommand is not null),
            Ask = request.ReplyCommand is null ? null : new AskNote(request.Id, context.Kind, request.Method.Name, request.ReplyTag)
            {
                Due = context.Time.UtcTicks + request.Timeout?.Ticks ?? 0,
            },
            Origin = context.CommandId,
            IdOrigin = origin,
        };
        return new OutboxDraft(item, signature, request.Machine?.Name == context.Kind)
        {
            DroppedWork = kind == WorkKind.Erasure ? context.DroppedWork : null,
        };
    }

    /// <summary>A dead letter that the key leaves itself. A retry runs it as a message from that key.</summary>
    public static OutboxDraft OfDeadLetter(TimerRequest command, string reason, CommandContext context)
    {
        var item = new OutboxItem(WorkKind.Received, context.Key, command.Method, command.Arguments)
        {
            PeerRing = context.Ring!,
            PeerKey = context.Key,
            Failure = reason,
            Origin = context.CommandId,
        };
        Invariant.Require(context.Level >= FeatureLevels.KeptSignals, $"a dead letter of key '{item.Key}' at level {context.Level}");
        return new OutboxDraft(item, Signature: null, IsOwn: true);
    }

    public static OutboxDraft Read(ref WireReader reader) => new(OutboxCodec.Read(ref reader), reader.Bool() ? Signature.Read(ref reader) : null);

    public void Write(WireWriter writer)
    {
        OutboxCodec.Write(writer, Item);
        writer.Bool(Signature is not null);
        Signature?.Write(writer);
    }

    public bool Cancels(PendingTimer timer, CallEquality calls) => Item.Kind == WorkKind.Cancellation && timer.IsNamedBy(Item, calls);

    /// <summary>The draft after a later command of its transaction has forgotten its key.</summary>
    public OutboxDraft Forgotten() =>
        Item.Kind == WorkKind.Effect || Item.Ask is not null ? this with { Item = Item with { IsOrphan = true } } : this;

    private static WorkKind KindOf(RequestKind kind) => kind switch
    {
        RequestKind.Message => WorkKind.Message,
        RequestKind.Effect => WorkKind.Effect,
        RequestKind.Event => WorkKind.Event,
        RequestKind.Cancellation => WorkKind.Cancellation,
        RequestKind.EffectCancellation => WorkKind.EffectCancellation,
        RequestKind.EffectStop => WorkKind.EffectStop,
        RequestKind.Erasure => WorkKind.Erasure,
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "A timer is no item of the outbox."),
    };
}
