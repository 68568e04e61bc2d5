using Dike.Migration;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Answers the callers that wait on this node, each once: when their command is applied, when a delegate has computed its value, or when a
/// later command gives its deferred reply.
/// </summary>
internal sealed class Responder(PendingCommands commands, AppliedRing applier, Leadership leadership)
{
    private readonly RunningReplies _replies = new();
    private readonly DeferredWaits _waits = new();
    private readonly CommandLatency _latency = new(applier);

    /// <summary>How many commands are waited for that have deferred their replies.</summary>
    public int Waiting => _waits.Count;

    /// <summary>The keys of those commands.</summary>
    public IEnumerable<string> AwaitedKeys => _waits.Commands.Select(command => _waits.Find(command)!.Key);

    /// <summary>Told of each command that defers its reply, and of each caller that begins to wait for one.</summary>
    public Action<CommandId>? Awaited { get; set; }

    /// <summary>How many reply delegates run.</summary>
    public int Computing => _replies.Count;

    /// <summary>Who waits for something that was applied.</summary>
    public IEnumerable<CallTicket> Tickets => _replies.Tickets.Concat(_waits.Tickets);

    public bool IsAwaited(CommandId commandId) => _waits.Find(commandId) is not null;

    /// <summary>A command was applied.</summary>
    public void Deliver(in AppliedCommand applied, GroupOutputs outputs)
    {
        if (applied is { Admission: Admission.Execute, Result.Reply: not null })
        {
            _replies.Begin(applied.CommandId, applied.Result);
        }

        if (applied.Result is { Status: CallStatus.Deferred })
        {
            Awaited?.Invoke(applied.CommandId);
        }

        if (_waits.Count > 0 && applied.Result is { IsDeferred: false } answer && _waits.Find(applied.CommandId) is { } call)
        {
            foreach (CallTicket ticket in _waits.Remove(applied.CommandId))
            {
                AnswerOrJoin(ticket, call, answer, outputs);
            }
        }

        commands.Telemetry?.Applied(applied.CommandId, applied.Result is { Status: CallStatus.Failed } failed ? failed.Code : null);
        if (commands.TryRemove(applied.CommandId, out PendingCommand? pending))
        {
            foreach (CallTicket ticket in pending.Tickets)
            {
                if (applied.Result is { } result)
                {
                    AnswerOrJoin(ticket, pending.Call, result, pending.DeadlineMs, outputs);
                }
                else
                {
                    outputs.Answers.Add((ticket, Answer.Of(ticket, applied.Admission, applier.NextSessionStart)));
                }
            }
        }

        _latency.Applied(applied, pending);
    }

    /// <summary>Answers with the result that is kept under a command's id, or lets the ticket wait for what is still to come.</summary>
    public void AnswerOrJoin(CallTicket ticket, Call call, StoredResult result, long deadlineMs, GroupOutputs outputs)
    {
        if (RefuseOther(ticket, call, result) is { } refusal)
        {
            outputs.Answers.Add((ticket, refusal));
        }
        else if (result.IsDeferred)
        {
            _waits.Add(call, ticket, deadlineMs);
            Awaited?.Invoke(call.CommandId);
        }
        else
        {
            AnswerOrJoin(ticket, call, result, outputs);
        }
    }

    /// <summary>The delegate of a <c>From</c> has ended.</summary>
    public void End(CommandId commandId, ReadOnlyMemory<byte>? value, string? failure, GroupOutputs outputs)
    {
        _replies.End(commandId, value, failure, outputs);
        applier.Sessions.Find(commandId)?.CountReply(commandId.Sequence);
    }

    /// <summary>Ends the waits whose deadline has passed.</summary>
    public void Expire(long nowMs, GroupOutputs outputs)
    {
        foreach (CallTicket ticket in _waits.RemoveExpired(nowMs))
        {
            outputs.Answers.Add((ticket, Answer.WaitEnded(ticket)));
        }
    }

    /// <summary>
    /// This replica leads no more, so it may be the last to hear of a completion: who waits is sent to the next leader, where a retry joins the wait.
    /// </summary>
    public void EndEpoch(string? leader, GroupOutputs outputs)
    {
        _latency.Forget();
        foreach (CallTicket ticket in _waits.RemoveAll())
        {
            outputs.Answers.Add((ticket, Answer.LeadershipLost(ticket, leader)));
        }
    }

    /// <summary>A snapshot has replaced the state: waits whose tickets it does not hold any more end with what it holds instead.</summary>
    public void Recheck(GroupOutputs outputs)
    {
        _latency.Forget();
        foreach (CommandId commandId in _waits.Commands.ToArray())
        {
            StoredResult? result = applier.Sessions.Find(commandId)?.Find(commandId.Sequence);
            if (result is { IsDeferred: true })
            {
                continue;
            }

            Call call = _waits.Find(commandId)!;
            foreach (CallTicket ticket in _waits.Remove(commandId))
            {
                CallResult answer = result is { IsComputedElsewhere: false } ? AnswerOf(ticket, call, result) : Answer.LeadershipLost(ticket, null);
                outputs.Answers.Add((ticket, answer));
            }
        }
    }

    public void Abandon(Predicate<CallTicket> isGone)
    {
        _replies.Abandon(isGone);
        _waits.Abandon(isGone);
    }

    private static bool HasLayout(Call call, ulong layout) => layout == LayoutTable.IdOf(call.Method, call.Arguments.Span);

    /// <summary>Null if the result is that of this very call.</summary>
    private CallResult? RefuseOther(CallTicket ticket, Call call, StoredResult result)
    {
        if (HasLayout(call, result.PrintLayout))
        {
            return result.Print == CallFingerprint.Of(call) ? null : Answer.IdIsTaken(ticket);
        }

        return new RepeatedCall(call, applier.Tables).Repeats(result) switch
        {
            true => null,
            false => call.Extras?.IdempotencyKey is null ? Answer.IdIsTaken(ticket) : Answer.Of(ticket, IdempotencyTable.Reused(applier.Applied)),
            null => Answer.Incomparable(ticket),
        };
    }

    private void AnswerOrJoin(CallTicket ticket, Call call, StoredResult result, GroupOutputs outputs)
    {
        if (result.IsComputedElsewhere)
        {
            RunningReplies.AnswerOrJoin(ticket, result, result.Reply is null ? leadership.NodeOf(result.Holder) : null, outputs);
        }
        else
        {
            outputs.Answers.Add((ticket, AnswerOf(ticket, call, result)));
        }
    }

    private CallResult AnswerOf(CallTicket ticket, Call call, StoredResult result) =>
        result.Status != CallStatus.Done || HasLayout(call, result.ValueLayout) ? Answer.Of(ticket, result) : Converted(ticket, call, result);

    private CallResult Converted(CallTicket ticket, Call call, StoredResult result)
    {
        try
        {
            return Answer.Of(ticket, result) with { Value = new RepeatedCall(call, applier.Tables).ValueOf(result) };
        }
        catch (Exception error) when (error is MigrationException or InvalidFrameException)
        {
            return Answer.Unconvertible(ticket, CallFit.CauseOf(error));
        }
    }
}
