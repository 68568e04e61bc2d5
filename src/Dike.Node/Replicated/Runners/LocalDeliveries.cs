using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Messages between the rings of a shared log, and the results of effects, take one entry each. Their delivery also takes them out of the
/// sender's outbox, and runs the first.
/// </summary>
internal static class LocalDeliveries
{
    /// <summary>Whether the messages of one ring to the other can be local.</summary>
    public static bool Connect(AppliedRing ring, string other) => ring.Rings.IsShared && ring.Rings.OfRing(other) is not null;

    /// <returns>The form in which a leader logs a command, or null if it is no delivery from this log.</returns>
    public static Delivery? Plan(SystemCommand? command, AppliedRing target) => command switch
    {
        Delivery { Kind: SystemCommandKind.Messages } delivery when Connect(target, delivery.Ring) =>
            delivery with { Kind = SystemCommandKind.LocalMessages },
        Delivery { Kind: SystemCommandKind.Results } results when target.Tables.Level >= FeatureLevels.PromptResults =>
            results with { Kind = SystemCommandKind.LocalResults },
        _ => null,
    };

    /// <summary>The commands that its slot can run: that of its first letter, or that of an older item of the same inbox.</summary>
    public static IEnumerable<uint> MethodsOf(Delivery delivery, AppliedRing target) =>
        from letter in delivery.Letters.Take(1)
        let own = letter.Ask is { IsReply: true } ask ? ask.ReplyMethod : letter.Step.Method
        from method in (uint[])[own, target.Outbox.Peek(letter.Step.Key)?.Method ?? own]
        where method != AskNote.NoMethod
        select method;

    /// <summary>Follows the commit of the delivery, in its slot.</summary>
    public static void Complete(Delivery delivery, Holder holder, in SystemContext context)
    {
        Invariant.Require(
            !delivery.HasMessages || context.AppliedRing.Rings.IsShared, $"slot {context.At.Slot} has local messages in a log of one ring");
        if (delivery.HasMessages && context.AppliedRing.Rings.OfRing(delivery.Ring) is { IsClosed: false } sender)
        {
            foreach (Letter letter in delivery.Letters)
            {
                // A restore may have given the sender other messages since.
                if (sender.Outbox.Messages.Find(letter.Sequence)?.Source.Outbox == delivery.Outbox)
                {
                    sender.Outbox.Remove(letter.Sequence);
                }
            }
        }

        if (delivery.Letters is [var first, ..])
        {
            InboxRunner.Receive(LogEntry.Receive(holder, first.Step.Key), context);
        }
    }
}
