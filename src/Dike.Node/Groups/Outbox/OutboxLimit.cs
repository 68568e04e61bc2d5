using Dike.Compatibility;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>The outbox's admission rule: a full outbox refuses the calls that could add to it.</summary>
internal sealed class OutboxLimit(AppliedRing applier, GroupOptions options)
{
    private readonly OutboxThrottle _throttle = new(applier, options, longestPauseMs: 5_000);

    public CallResult? Refuse(in IncomingCall call) => call.Call.Purpose switch
    {
        CallPurpose.Messages when (_throttle.IsFullOfOwnWork && !IsAwaited(call.Command)) || !_throttle.Admits(call.Now.MonotonicMs) =>
            Growth.Refuse(call.Ticket, call.Call, OutboxIsFull()),
        CallPurpose.Application or CallPurpose.Transaction or CallPurpose.GroupWork
            when _throttle.IsFullWithoutLoops && MayAdd(call.Call) && !EndsWork(call.Call) && !call.IsRepeatAt(call.LogTime) =>
            Growth.Refuse(call.Ticket, call.Call, OutboxIsFull()),
        _ => null,
    };

    /// <summary>Refuses a procedure of any ring that can call a command of this one.</summary>
    public CallResult? RefuseStep(uint command, in IncomingCall procedure) =>
        _throttle.IsFullWithoutLoops && MayAdd(command) ? Growth.Refuse(procedure.Ticket, procedure.Call, OutboxIsFull()) : null;

    /// <summary>No handler may run before the log, so a command passes until it is seen to leave work. It may be the one that cancels some.</summary>
    private bool MayAdd(Call call) => call.Purpose != CallPurpose.Application || MayAdd(call.Method);

    private bool MayAdd(uint command) =>
        applier.Producers.Contains(command, countsEvents: applier.Events.PinnedBytes > 0 || applier.Outbox.DeadLetters.Parked is not null);

    /// <summary>A failed workflow has a dead letter, and only these commands remove it.</summary>
    private bool EndsWork(Call call) => call.Purpose == CallPurpose.Application && applier.Type.HasWorkflow
        && applier.Contract.Find(call.Method)?.Name is GeneratedCommands.Cancel or GeneratedCommands.Retry;

    /// <summary>Whether work that has begun needs this delivery. Messages keep their order, so a reply may also be in the next one.</summary>
    private bool IsAwaited(SystemCommand? command) => command is Delivery delivery
        && (delivery.Letters.Any(IsAwaitedLetter) || applier.Outbox.Waits.All.Any(wait => wait.PeerRing == delivery.Ring));

    /// <summary>A request never becomes a dead letter, so only other work is a reason to refuse it.</summary>
    private bool IsAwaitedLetter(Letter letter)
    {
        if (letter.Ask is { } ask)
        {
            return ask.IsReply || !_throttle.IsFullOfLiveWork;
        }

        return applier.Contract.Find(letter.Step.Method)?.Name is { } name && WorkflowRefusals.Continues(name, applier.Type);
    }

    private string OutboxIsFull() => applier.Events.PinnedBytes > applier.Outbox.Bytes ? ConsumerIsBehind() : WorkIsPending();

    private string ConsumerIsBehind() =>
        $"Partition {applier.Description.Partition} of ring '{applier.Description.Ring}' is full of events that the consumer "
        + $"'{applier.Events.Slowest?.Name}' has not handled. See why with 'dike consumers list', remove it, or raise Dike:Limits:MaxOutboxBytes.";

    private string WorkIsPending() =>
        $"The outbox of partition {applier.Description.Partition} of ring '{applier.Description.Ring}' is full, with "
        + $"{applier.Outbox.Messages.Count + applier.Outbox.Inbox.Count} messages, {applier.Outbox.Effects.Count} effects and "
        + $"{applier.Outbox.DeadLetters.Count} dead letters. See why with 'dike outbox list', or raise Dike:Limits:MaxOutboxBytes.";
}
