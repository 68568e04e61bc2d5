using System.Collections.Immutable;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups.Transactions;

/// <summary>
/// The fast path: a leader holds a transaction back, asks all other groups at once, and then logs it with their <see cref="GatheredVotes"/>. None of
/// this is replicated, and it needs no term: the log alone decides between the votes and an <see cref="AbandonTransaction"/>.
/// </summary>
internal sealed class FastCommit(AppliedRing applier, PendingCommands commands, BusyKeys busy)
{
    /// <summary>The rest of the caller's time is left for plain two-phase commit.</summary>
    private const int TimeoutDivisor = 4;
    private const int FirstPauseMs = 5;

    private readonly SortedList<TransactionId, Attempt> _open = [];
    private readonly PriorityQueue<Attempt, long> _paused = new();
    private long _nextTime;

    /// <summary>How many transactions it holds back.</summary>
    public int Count => _open.Count + _paused.Count;

    /// <summary>No attempt before this one waits for votes.</summary>
    public TransactionId Oldest => _open.Count > 0 ? _open.GetKeyAtIndex(0) : new TransactionId(~applier.Description.Group.Value, _nextTime, 0);

    public void Begin(PendingCommand command, BeginTransaction begin, in Moment now, GroupOutputs outputs)
    {
        commands.Hold(command);
        int claims = command.Call.Extras?.HomePart is null ? 0 : 1;
        Ask(new Attempt(command, begin, new StoredResult?[begin.Parts.Length - 1 + claims], now.MonotonicMs), now, outputs);
    }

    /// <summary>Ends a transaction that must not reach the log, because its idempotency key is not known to be claimed.</summary>
    public void LeaveClaimToClient(PendingCommand command, GroupOutputs outputs)
    {
        Invariant.Require(!command.HasSlot, $"transaction {command.Call.CommandId} has a slot without its claim");
        if (!command.HasEnded)
        {
            outputs.Answers.AddRange(command.Tickets.All.Select(ticket => (ticket, Answer.Unclaimed(ticket))));
            commands.TryRemove(command.Call.CommandId, out _);
        }
    }

    /// <summary>Continues the transactions whose pause is over.</summary>
    public void Retry(bool canAttempt, in Moment now, GroupOutputs outputs)
    {
        while (_paused.TryPeek(out Attempt attempt, out long dueMs) && dueMs <= now.MonotonicMs)
        {
            _paused.Dequeue();
            if (canAttempt && !attempt.Command.HasEnded)
            {
                Ask(attempt, now, outputs);
            }
            else
            {
                commands.Release(attempt.Command, plan: null);
            }
        }
    }

    /// <param name="call">A request for a vote. Each ends exactly once.</param>
    /// <param name="vote">Its answer, or Aborted.</param>
    /// <param name="canPropose">Whether the transaction is likely to get a slot here.</param>
    /// <param name="nowMs">The time.</param>
    /// <param name="outputs">Takes the calls that free the other groups' keys.</param>
    public void Answered(TransactionCall call, StoredResult vote, bool canPropose, long nowMs, GroupOutputs outputs)
    {
        // The node may have replaced this replica since the call.
        if (!_open.TryGetValue(call.Id, out Attempt attempt))
        {
            return;
        }

        (PendingCommand command, BeginTransaction begin, StoredResult?[] votes, long sinceMs) = attempt;
        Invariant.Require(votes[call.Part] is null && !command.HasSlot, $"part {call.Part} of attempt {call.Id} votes twice or too late");
        votes[call.Part] = vote;
        if (Array.Exists(votes, static one => one is null))
        {
            return;
        }

        _open.Remove(call.Id);
        if (votes.Length == begin.Parts.Length)
        {
            if (votes[^1]!.Status != CallStatus.Done)
            {
                LeaveClaimToClient(command, outputs);
            }

            votes = votes[..^1];
        }

        CommitPlan? plan = canPropose && !command.HasEnded ? PlanOf(call.Id, votes!) : null;
        for (int part = 0; plan is not GatheredVotes { Result.Status: CallStatus.Done } && part < votes.Length; part++)
        {
            if (BusyVote.In(votes[part]!) is null && !IsRejection(votes[part]!))
            {
                Abort(call.Id, begin.Parts, part, outputs);
            }
        }

        // Delegating would lock a hot key here for the sake of one that is soon free.
        if (plan is Delegation agent && !IsHot(votes[agent.Part]!) && nowMs - sinceMs < attempt.TimeoutMs / 2 && busy.IsHot(begin))
        {
            _paused.Enqueue(attempt, nowMs + FirstPauseMs + (nowMs - sinceMs));
        }
        else
        {
            commands.Release(command, plan);
        }
    }

    /// <summary>Tells the groups that have voted in vain. It is tried once, because they also ask by themselves.</summary>
    public void AbortUnused(GroupOutputs outputs)
    {
        foreach (BeginTransaction begin in outputs.UnusedVotes)
        {
            for (int part = 0; begin.Plan is GatheredVotes { Result.Status: CallStatus.Done } votes && part < begin.Parts.Length - 1; part++)
            {
                Abort(votes.Attempt, begin.Parts, part, outputs);
            }
        }

        outputs.UnusedVotes.Clear();
    }

    /// <summary>A rejection without a slot is not that of a handler.</summary>
    private static bool IsRejection(StoredResult vote) => vote is { Status: CallStatus.Rejected, Slot: > 0 };

    private static CommitPlan? PlanOf(TransactionId id, StoredResult[] votes)
    {
        if (Array.Find(votes, static vote => vote.Status != CallStatus.Done) is not { } refusal)
        {
            StoredResult all = votes is [var only] ? only : StoredResult.Done(Slot.None, TransactionValues.Join(votes.Select(vote => vote.Value)));
            return all.Value.Length <= TransactionValues.MostBytes ? new GatheredVotes(id, all) : null;
        }

        // Of equally busy groups, the highest keeps closest to the lock order.
        int agent = Array.FindLastIndex(votes, Array.Exists(votes, IsHot) ? IsHot : static vote => BusyVote.In(vote) is not null);
        return IsRejection(refusal) ? new GatheredVotes(id, refusal) : agent >= 0 ? new Delegation(agent, BusyVote.In(votes[agent])!.Group) : null;
    }

    private static bool IsHot(StoredResult vote) => BusyVote.In(vote) is { IsHot: true };

    private void Ask(Attempt attempt, in Moment now, GroupOutputs outputs)
    {
        long time = Math.Max(_nextTime, Math.Max(now.UtcTicks, applier.LogTime));
        var id = new TransactionId(~applier.Description.Group.Value, time, applier.Applied.Value);
        _nextTime = time + 1;
        _open.Add(id, attempt);
        Array.Clear(attempt.Votes);
        ImmutableArray<TransactionPart> parts = attempt.Begin.Parts;
        for (int part = 1; part < parts.Length; part++)
        {
            var prepare = new PreparePart(id, Oldest, attempt.Command.Call.CommandId, parts[0].Address, parts[part].Steps)
            {
                Kind = attempt.Begin.WantsValues ? SystemCommandKind.PrepareWithValues : SystemCommandKind.Prepare,
            };
            outputs.Calls.Add(new TransactionCall(id, part - 1, parts[part].Address, prepare) { DirectTimeoutMs = attempt.TimeoutMs });
        }

        // The claim of an idempotency key is one more vote, so it takes no round of its own.
        if (attempt.Command.Call.Extras is { HomePart: byte home } extras)
        {
            outputs.Calls.Add(new TransactionCall(id, parts.Length - 1, parts[home].Address, attempt.Begin with { Layout = "" })
            {
                DirectTimeoutMs = attempt.TimeoutMs,
                Claim = new() { IdempotencyKey = extras.IdempotencyKey, IsClaim = true, Trace = extras.Trace, Retention = extras.Retention },
            });
        }
    }

    private void Abort(TransactionId id, ImmutableArray<TransactionPart> parts, int other, GroupOutputs outputs) => outputs.Calls.Add(
        new TransactionCall(id, other, parts[other + 1].Address, new FinishPart(id, Oldest, IsCommitted: false))
        {
            DirectTimeoutMs = TransactionJob.PatienceMs,
        });

    private readonly record struct Attempt(PendingCommand Command, BeginTransaction Begin, StoredResult?[] Votes, long SinceMs)
    {
        public int TimeoutMs => Math.Clamp(Command.Call.TimeoutMs / TimeoutDivisor, 1, TransactionJob.PatienceMs);
    }
}
