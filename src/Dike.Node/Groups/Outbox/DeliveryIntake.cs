using System.Diagnostics;
using Dike.Migration;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>Turns a <see cref="Delivery"/> as it travels into the one that is logged: in this build's layout, and without traces.</summary>
internal static class DeliveryIntake
{
    /// <returns>Why this group cannot take the call, or null. Other calls stay as they are.</returns>
    public static string? Unwrap(ref IncomingCall call)
    {
        if (call.Command is not Delivery delivery)
        {
            return null;
        }

        AppliedRing applier = call.AppliedRing;
        try
        {
            if (delivery.Group != applier.Description.Group.Value)
            {
                return $"The messages are for group {delivery.Group}, whose ring has been replaced.";
            }

            foreach ((long sequence, ActivityContext trace) in delivery.Traces)
            {
                string? method = applier.Contract.Find(delivery.Letters.FirstOrDefault(one => one.Sequence == sequence).Step?.Method ?? 0)?.Name;
                call.Options.Telemetry?.Find(delivery.Group)?.Received(OutboxItem.CommandIdOf(delivery.Outbox, sequence), method, trace);
            }

            foreach (Signature signature in delivery.Signatures)
            {
                delivery = ReplyIntake.Convert(delivery, signature, applier, call.Node) ?? Convert(delivery, signature, applier.Type);
            }

            call.Replace(delivery with { Signatures = [], Traces = [], SentAt = null });
            return null;
        }
        catch (Exception error) when (error is InvalidFrameException or MigrationException)
        {
            return $"This build of {applier.Contract.Name} cannot take a message: {CallFit.CauseOf(error)}. "
                + "Deploy a build that can, or discard it with 'dike outbox discard'."
                + error.Message[CallFit.CauseOf(error).Length..].TrimStart('.');
        }
    }

    private static Delivery Convert(Delivery delivery, Signature sent, MachineType type)
    {
        // A request for a command that is gone for good is answered. Any other may be ahead of a deploy, and waits for it.
        if (type.Schema.Drops(sent.Method) && delivery.Letters.Any(IsRequest))
        {
            return delivery with { Letters = [.. delivery.Letters.Select(letter => IsRequest(letter) ? letter.WithoutCommand() : letter)] };
        }

        MethodContract method = type.Contract.Methods.FirstOrDefault(one => one is { IsQuery: false, IsEffect: false } && one.Name == sent.Method)
            ?? throw new MigrationException($"it has no command {sent.Method}");
        if (Signature.Of(type.Contract, method).Id == sent.Id
            || MachineCalls.Of(sent.Schema, type.Contract.Name) is not { } theirs
            || ValueConverter.ForArguments(theirs.Schema, type.Schema, method.Name) is not { } converter)
        {
            return delivery;
        }

        return delivery with { Letters = [.. delivery.Letters.Select(letter => IsCall(letter) ? Converted(letter) : letter)] };

        bool IsRequest(Letter letter) => letter.Ask is { IsReply: false } ask && ask.Command == sent.Method;

        bool IsCall(Letter letter) => letter.Step.Method == method.Tag && letter.Ask is not { IsReply: true };

        Letter Converted(Letter letter) => letter with { Step = letter.Step with { Arguments = converter.Convert(letter.Step.Arguments.Span) } };
    }
}
