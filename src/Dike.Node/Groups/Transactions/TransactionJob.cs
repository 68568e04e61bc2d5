using System.Runtime.InteropServices;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups.Transactions;

/// <summary>Gathers votes, logs and sends decisions, asks silent coordinators, and lets commands out of the lock queue.</summary>
internal sealed class TransactionJob(Replica replica, AppliedRing applier, Proposer proposer, PendingCommands commands, GroupOptions options)
    : LeaderJob
{
    /// <summary>How long a participant waits before it asks its coordinator, and a coordinator before it tells a decision again.</summary>
    public const int PatienceMs = 1_000;

    /// <summary>How often all transactions are looked at. In between, only those that have changed are.</summary>
    private const int LookMs = 50;

    private readonly Dictionary<TransactionId, Drive> _drives = [];
    private readonly SortedSet<TransactionId> _voting = [];
    private readonly List<TransactionId> _changed = [];
    private readonly List<LogEntry> _entries = [];
    private readonly List<Drive> _proposing = [];
    private readonly ForgetBatch _forgets = new();
    private readonly BusyKeys _busy = new(applier, commands);
    private (ConfigurationId, Ballot) _term;
    private TransactionTable? _table;
    private Slot _inherited;
    private Slot _seen;
    private Slot _last;
    private Slot _resumedThrough;
    private long _nextLookMs;
    private (long Previous, long Last) _partsAtMs = (-LookMs, -LookMs);

    public FastCommit FastCommit => field ??= new(applier, commands, _busy);

    public override bool IsBusy => _drives.Count > 0 || (!applier.Transactions.IsIdle && replica.IsLeader);

    /// <summary>Before a leader has applied the first slot of its term, it could give out an id of an earlier leader.</summary>
    private bool CanAttempt => replica.IsLeader && applier.Applied >= _inherited;

    /// <summary>The admission rule for a part that an operator has skipped, which would crash the nodes again.</summary>
    public CallResult? RefuseSkipped(in IncomingCall call)
    {
        if (call.Command is not PreparePart part)
        {
            return null;
        }

        if (applier.Skipped.HasAfter(applier.Applied))
        {
            return call.RetryLater("it has not reached a skipped slot yet");
        }

        // A part that has voted runs nothing, and must repeat its vote.
        return applier.Skipped.Parts.Refuse(part, call.LogTime) is { } vote && applier.Transactions.Find(part.Id) is null
            ? Answer.Of(call.Ticket, vote)
            : null;
    }

    /// <summary>The admission rule of the fast path. It counts the keys of the parts that it admits, so it must be the last rule.</summary>
    public CallResult? RefuseBusyKeys(in IncomingCall call)
    {
        if (call.Command is not (TransactionMessage message and (BeginTransaction or PreparePart)) || call.Call.Extras is { IsClaim: true })
        {
            return null;
        }

        if (applier.Commands.Reservations.HoldsBack(message, call.LogTime) && !call.IsRepeatAt(call.LogTime))
        {
            return message is PreparePart { Id.IsAttempt: true }
                ? Answer.Of(call.Ticket, new BusyVote(applier.Description.Group.Value, IsHot: false).ToResult(Slot.None))
                : call.RetryLater("a procedure waits for its keys");
        }

        _partsAtMs = (_partsAtMs.Last, call.Now.MonotonicMs);
        return _busy.Note(message, call.Call.CommandId, call.Now.MonotonicMs) is { } vote && message is PreparePart { Id.IsAttempt: true }
            ? Answer.Of(call.Ticket, vote.ToResult(Slot.None))
            : null;
    }

    /// <summary>Whether a command ends a transaction. The calls that fill the limits may be waiting for just that.</summary>
    public bool FreesKeys(SystemCommand? command) => command is FinishPart finish
        ? applier.Transactions.Find(finish.Id) is not null
        : command is AbandonTransaction && !applier.Transactions.IsIdle;

    /// <summary>Starts an admitted transaction on the fast path, or lets an admitted commit wait for the next round.</summary>
    public void Admitted(PendingCommand pending, in IncomingCall call)
    {
        if (call is { Command: BeginTransaction { Parts.Length: > 1 } begin, Call.Extras: not { IsClaim: true } }
            && !call.IsRepeatAt(call.Now.UtcTicks))
        {
            FollowTerm();
            if (call.Call.Arguments.Length <= options.MaxAttemptBytes && FastCommit.Count < TransactionTable.MostPrepared && CanAttempt
                && (call.Call.Extras?.HomePart is not byte home || home < begin.Parts.Length))
            {
                FastCommit.Begin(pending, begin, call.Now, call.Outputs);
                return;
            }
        }
        else if (call.Command is FinishPart finish && CanLinger(finish, call.Now.MonotonicMs))
        {
            commands.Linger();
        }

        if (call.Call.Extras?.HomePart is not null)
        {
            FastCommit.LeaveClaimToClient(pending, call.Outputs);
        }
    }

    public override void Follow(in Moment now, GroupOutputs outputs)
    {
        FollowTerm();
        if (FastCommit.Count > 0)
        {
            FastCommit.Retry(CanAttempt, now, outputs);
        }
    }

    /// <summary>A backup waits for the table to drain.</summary>
    public void Hurry(long nowMs) => _forgets.UrgentUntilMs = nowMs + PatienceMs;

    public override bool Advance(in Moment now, GroupOutputs outputs)
    {
        FollowTerm();
        FastCommit.AbortUnused(outputs);
        if (_table is not { } table || !IsBusy)
        {
            _changed.Clear();
            return false;
        }

        long nowMs = now.MonotonicMs;
        bool looks = nowMs >= _nextLookMs;
        if (looks)
        {
            _nextLookMs = nowMs + LookMs;
            _changed.AddRange(table.Prepared.Select(transaction => transaction.Id));
        }

        bool readsQueue = table.Waiters.Count > 0 && (looks || applier.Applied != _seen);
        if (readsQueue)
        {
            Wound(table, nowMs);
        }

        _seen = applier.Applied;
        DriveChanged(table, nowMs, outputs);
        long logTime = Math.Max(applier.LogTime, now.UtcTicks);
        return Propose(readsQueue && _resumedThrough <= _seen ? LockQueue.Next(applier, logTime) : null, now, outputs);
    }

    /// <summary>An answer of an earlier term counts too, because a vote holds until the decision.</summary>
    public override void Answered(GroupCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        if (call is TransactionCall own)
        {
            TakeAnswer(own, result, nowMs, outputs);
        }
        else if (call is ClaimCall claim && _drives.GetValueOrDefault(claim.Id) is VoteDrive drive)
        {
            drive.Claimed(claim, result);
            _changed.Add(claim.Id);
        }
    }

    private void TakeAnswer(TransactionCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        Invariant.Require(
            result.Status == CallStatus.Done || StoredResult.IsRefusal(result.Status),
            $"{call.Message.Kind} of the transaction {call.Id} ends with {result.Status}");
        if (call is { Id.IsAttempt: true, Message: PreparePart or BeginTransaction })
        {
            FastCommit.Answered(call, result, replica.IsLeader && !replica.IsTransferring, nowMs, outputs);
        }
        else if (_drives.TryGetValue(call.Id, out Drive? drive))
        {
            drive.Answered(call, result, nowMs, outputs);
            _changed.Add(call.Id);
        }
    }

    /// <summary>
    /// Whether a commit may wait to share the next round: parts arrive often, and it changes only states, whose readers would end the wait.
    /// </summary>
    private bool CanLinger(FinishPart finish, long nowMs) => nowMs >= _forgets.UrgentUntilMs && nowMs - _partsAtMs.Previous < LookMs
        && applier.Transactions.Find(finish.Id)?.Effects is { Replies.IsEmpty: true } effects && ReferenceEquals(effects.Output, CommandOutput.None);

    private void FollowTerm()
    {
        TransactionTable? table = replica.IsLeader ? applier.Transactions : null;
        if (table == _table && (table is null || _term == (replica.Configuration, replica.Promised)))
        {
            return;
        }

        // What it has proposed may never be decided.
        _drives.Clear();
        _voting.Clear();
        _forgets.Clear();
        _table?.Changed = null;
        table?.Changed = _changed;
        (_table, _term, _inherited) = (table, (replica.Configuration, replica.Promised), replica.Last);
        (_resumedThrough, _nextLookMs) = (Slot.None, 0);
    }

    private void Wound(TransactionTable table, long nowMs)
    {
        foreach (PreparedTransaction attempt in LockQueue.BlockingAttempts(table))
        {
            ((ParticipantDrive)DriveOf(attempt, nowMs)).Wound();
            _changed.Add(attempt.Id);
        }
    }

    private void DriveChanged(TransactionTable table, long nowMs, GroupOutputs outputs)
    {
        // First, so that the watermark passes no transaction that has just begun.
        foreach (TransactionId id in _changed)
        {
            if (!id.IsAttempt && table.Find(id) is { } one && DriveOf(one, nowMs) is VoteDrive { NeedsVotes: true })
            {
                _voting.Add(id);
            }
            else if (!id.IsAttempt)
            {
                _voting.Remove(id);
            }
        }

        foreach (TransactionId id in _changed)
        {
            if (table.Find(id) is { } transaction)
            {
                Advance(DriveOf(transaction, nowMs), nowMs, outputs);
            }
            else if (_drives.Remove(id, out Drive? ended))
            {
                (ended as VoteDrive)?.End(WatermarkFor(id), outputs);
            }
        }

        _changed.Clear();
    }

    private void Advance(Drive drive, long nowMs, GroupOutputs outputs)
    {
        if (drive.ProposedThrough > applier.Applied)
        {
            return;
        }

        if (drive is CommitDrive { IsDone: true } done)
        {
            _forgets.Add(done, nowMs);
        }
        else if (drive.Advance(WatermarkFor(drive.Transaction.Id), nowMs, outputs) is { } wanted)
        {
            // It may have changed twice in this turn.
            drive.ProposedThrough = replica.Last + 1;
            _entries.Add(LogEntry.OfLeader(wanted, proposer.Self));
            _proposing.Add(drive);
        }
    }

    private TransactionId WatermarkFor(TransactionId id) => id.IsAttempt ? FastCommit.Oldest
        : _voting.Count > 0 ? _voting.Min
        : new TransactionId(applier.Description.Group.Value, applier.LogTime, applier.Applied.Value + 1);

    private Drive DriveOf(PreparedTransaction transaction, long nowMs)
    {
        if (_drives.TryGetValue(transaction.Id, out Drive? drive) && (drive is CommitDrive) == (transaction.Effects is null))
        {
            return drive;
        }

        string? layout = applier.Tables.Layouts.Find(transaction.Layout);
        Invariant.Require(layout is not null, $"the layout of the transaction {transaction.Id} is gone");
        return _drives[transaction.Id] = !transaction.IsDecidedHere ? new ParticipantDrive(transaction, nowMs)
            : transaction.Effects is null ? new CommitDrive(transaction)
            : new VoteDrive(transaction, layout, applier);
    }

    private bool Propose(List<Waiter>? waiters, Moment now, GroupOutputs outputs)
    {
        foreach (Waiter waiter in CollectionsMarshal.AsSpan(waiters))
        {
            _entries.Add(LogEntry.OfLeader(new ResumeWaiter(waiter.Slot.Value), proposer.Self));
        }

        if (_forgets.TakeDue(sharesRound: _entries.Count > 0 || replica.Last > _last, now.MonotonicMs, _proposing) is { } forget)
        {
            _entries.Add(LogEntry.OfLeader(forget, proposer.Self));
        }

        bool proposes = _entries.Count > 0;
        if (proposes)
        {
            proposer.ProposeOwn(_entries, now, outputs);
            Invariant.Require(replica.Last >= applier.Applied, $"last {replica.Last}, applied {applier.Applied}");
            _proposing.ForEach(drive => drive.ProposedThrough = replica.Last);
            _resumedThrough = waiters?.Count > 0 ? replica.Last : _resumedThrough;
            _entries.Clear();
            _proposing.Clear();
        }

        _last = replica.Last;
        return proposes;
    }
}
