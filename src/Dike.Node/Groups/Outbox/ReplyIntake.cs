using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Dike.Compatibility;
using Dike.Migration;
using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>Turns the value of a reply, which has the layout of the replier's build, into the argument of this build's reply command.</summary>
internal static class ReplyIntake
{
    private static readonly ConditionalWeakTable<ReplyLayout, ConcurrentDictionary<(ulong, MachineContract?), ValueConverter[]>> Plans = [];

    /// <summary>Converts the replies that have a signature. Null if that is a message's.</summary>
    /// <exception cref="MigrationException">This build cannot read a value that a key waits for.</exception>
    public static Delivery? Convert(Delivery delivery, Signature sent, AppliedRing applier, INodeAdmission? node)
    {
        if (!sent.Method.StartsWith(AskNote.ReplyPrefix, StringComparison.Ordinal))
        {
            return null;
        }

        string command = sent.Method[AskNote.ReplyPrefix.Length..];
        return delivery with { Letters = [.. delivery.Letters.Select(Converted)] };

        Letter Converted(Letter letter) => letter is { HasCommand: true, Ask: { IsReply: true } ask } && ask.Command == command
            ? Convert(letter, sent, applier, node?.FindContract(ask.Machine))
            : letter;
    }

    private static Letter Convert(Letter reply, Signature sent, AppliedRing applier, MachineContract? replier)
    {
        AskNote ask = reply.Ask!;
        if (ReplyLayout.Of(applier.Contract, ask.ReplyMethod) is not { Value: { } wanted } layout)
        {
            return reply.WithoutCommand();
        }

        try
        {
            ReadOnlySpan<byte> value = reply.Step.Arguments.Span;
            foreach (ValueConverter step in Plans.GetOrCreateValue(layout).GetOrAdd(
                (sent.Id, replier), _ => Plan(MachineSchema.Parse(sent.Schema, ask.Machine), replier?.Schema, ask, applier.Contract.Schema, wanted)))
            {
                value = step.Convert(value);
            }

            return reply with { Step = reply.Step with { Arguments = layout.Encode(new AskResult(ask.Id), value) } };
        }
        catch (MigrationException) when (applier.Outbox.FindWait(ask.Id) is null)
        {
            // A reply that nobody waits for must not hold up its lane.
            return reply.WithoutCommand();
        }
    }

    /// <summary>
    /// The value first becomes the result that this build's replier has, because that machine declares the migration methods. A reply command that
    /// was kept for the earlier result takes the value as it is.
    /// </summary>
    private static ValueConverter[] Plan(MachineSchema sent, MachineSchema? known, AskNote ask, MachineSchema asker, Layout wanted)
    {
        ContractLine was = sent.Sheet.Find(LineKind.Command, ask.Command) ?? throw new MigrationException($"a {ask.ReplyName} has no schema");
        return known?.Sheet.Find(LineKind.Command, ask.Command) is { } now && (Fits(known, now) || !Fits(sent, was))
            ? [ValueConverter.OfResult(sent, known, ask.Command), ValueConverter.OfReply(known, now, asker, wanted)]
            : [ValueConverter.OfReply(sent, was, asker, wanted)];

        bool Fits(MachineSchema schema, ContractLine line) => new LayoutReader(schema, asker).Result(line).Matches(wanted);
    }
}
