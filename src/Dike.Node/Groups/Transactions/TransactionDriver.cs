using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups.Transactions;

/// <summary>
/// What a leader does about the transactions of its group: gathers votes, has decisions logged and tells them, asks after those that it hears nothing of, and lets who waits have a turn. Nothing of it
/// is replicated and all of it may be repeated, so a new leader begins anew from what the log has made. Owned by the <see cref="GroupCore"/>.
/// </summary>
internal sealed class TransactionDriver(Replica replica, Applier applier, Proposer proposer)
{
    /// <summary>How long a participant waits before it asks its coordinator, and a coordinator before it tells a decision again.</summary>
    public const int PatienceMs = 1_000;

    /// <summary>How often all is looked at while nothing happens.</summary>
    private const int LookMs = 50;
    private const long UnderWay = long.MaxValue;

    private readonly SortedDictionary<TransactionId, Drive> _drives = [];
    private readonly List<LogEntry> _entries = [];
    private readonly List<Drive> _proposing = [];
    private Ballot _epoch;
    private Slot _seen;
    private Slot _resumedThrough;
    private long _nextLookMs;

    /// <summary>Whether it needs ticks.</summary>
    public bool IsBusy => _drives.Count > 0 || (!applier.Transactions.IsIdle && replica.IsLeader);

    /// <summary>Does what is due.</summary>
    /// <returns>Whether it has proposed something.</returns>
    public bool Advance(Moment now, GroupOutputs outputs)
    {
        if (!IsBusy || (applier.Applied == _seen && now.MonotonicMs < _nextLookMs))
        {
            return false;
        }

        if (!replica.IsLeader || replica.Promised != _epoch)
        {
            // What it has proposed may never be decided.
            _drives.Clear();
            (_epoch, _resumedThrough) = (replica.Promised, Slot.None);
        }

        (_seen, _nextLookMs) = (applier.Applied, now.MonotonicMs + LookMs);
        return replica.IsLeader && Lead(now, outputs);
    }

    /// <summary>One of <see cref="GroupOutputs.Calls"/> has ended. It may be that of an earlier epoch: a vote holds until the decision, whoever has asked for it.</summary>
    /// <param name="call">The call.</param>
    /// <param name="result">What the other group has said, or Aborted with the reason why it has not.</param>
    /// <param name="nowMs">The time.</param>
    /// <param name="outputs">What is to be done.</param>
    public void Answered(TransactionCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        if (!_drives.TryGetValue(call.Id, out Drive? drive))
        {
            return;
        }

        Invariant.Require(result.Status == CallStatus.Done || StoredResult.IsRefusal(result.Status), $"{call.Message.Kind} of the transaction {call.Id} ends with {result.Status}");
        bool isDone = result.Status == CallStatus.Done;
        _nextLookMs = 0;
        switch (call.Message)
        {
            case PreparePart when call.Part == drive.Votes && drive.Refusal is null:
                (drive.Votes, drive.Refusal, drive.DueMs) = isDone ? (drive.Votes + 1, null, 0) : (drive.Votes, result, 0);
                drive.Values.AddRange(isDone ? result.Value.Span : []);
                drive.Refusal ??= drive.Values.Count > TransactionValues.MostBytes ? TransactionValues.TooLarge(Slot.None) : null;
                return;
            case FinishPart { IsCommitted: true } when isDone:
                drive.Untold?.Remove(call.Part);
                return;
            case FinishPart { IsCommitted: true } when drive.Untold?.ContainsKey(call.Part) == true:
                drive.Untold[call.Part] = nowMs + PatienceMs;
                break;
            case AskCoordinator:
                drive.IsOrphan |= isDone && result.Value.Span is [0];
                drive.DueMs = nowMs + PatienceMs;
                break;
            default:
                return;
        }

        if (!isDone && !drive.IsReported)
        {
            drive.IsReported = true;
            outputs.StuckTransactions.Add($"The transaction {call.Id} keeps keys locked until {call.To} answers: {result.Message}");
        }
    }

    private bool Lead(Moment now, GroupOutputs outputs)
    {
        TransactionTable table = applier.Transactions;
        TransactionId decidedBelow = table.Prepared.FirstOrDefault(transaction => transaction is { IsCoordinatedHere: true, Effects: not null })?.Id
            ?? new TransactionId(applier.Description.Group.Value, applier.LogTime, applier.Applied.Value + 1);
        foreach (Drive ended in _drives.Values.Where(drive => table.Find(drive.Transaction.Id) is null).ToArray())
        {
            End(ended, decidedBelow, outputs);
        }

        foreach (PreparedTransaction transaction in table.Prepared)
        {
            if (!_drives.TryGetValue(transaction.Id, out Drive? drive))
            {
                _drives.Add(transaction.Id, drive = new Drive(transaction) { DueMs = transaction.IsCoordinatedHere ? 0 : now.MonotonicMs + PatienceMs });
            }

            TransactionMessage? wanted = !transaction.IsCoordinatedHere ? Await(drive, now.MonotonicMs, outputs)
                : transaction.Effects is null ? Tell(drive, decidedBelow, now.MonotonicMs, outputs)
                : Gather(drive, decidedBelow, outputs);
            if (wanted is not null && drive.ProposedThrough <= applier.Applied)
            {
                _entries.Add(LogEntry.Transaction(wanted, proposer.Self));
                _proposing.Add(drive);
            }
        }

        return Propose(_resumedThrough <= applier.Applied ? NextWaiters(table, Math.Max(applier.LogTime, now.UtcTicks)) : [], now, outputs);
    }

    /// <summary>The coordinator asks one group after the other: if it asked all at once, two transactions could each get a key that the other needs.</summary>
    private DecideTransaction? Gather(Drive drive, TransactionId decidedBelow, GroupOutputs outputs)
    {
        PreparedTransaction transaction = drive.Transaction;
        if (drive.Refusal is not null || drive.Votes == transaction.Others.Length)
        {
            return new DecideTransaction(transaction.Id, drive.Refusal ?? StoredResult.Done(Slot.None, drive.Values.ToArray()));
        }

        if (drive.DueMs != UnderWay)
        {
            drive.DueMs = UnderWay;
            TransactionPart part = transaction.Others[drive.Votes];
            var prepare = new PreparePart(transaction.Id, decidedBelow, transaction.CommandId, transaction.Address, part.Steps)
            {
                Kind = drive.Values.Count > 0 ? TransactionMessageKind.PrepareWithValues : TransactionMessageKind.Prepare,
            };
            string? layout = applier.Tables.Layouts.Find(transaction.Layout);
            Invariant.Require(layout is not null, $"the layout of the transaction {transaction.Id} is gone");
            outputs.Calls.Add(new TransactionCall(transaction.Id, drive.Votes, part.Address, prepare) { Layout = layout });
        }

        return null;
    }

    /// <summary>It has committed, and must remember that until all others have.</summary>
    private static ForgetTransaction? Tell(Drive drive, TransactionId decidedBelow, long nowMs, GroupOutputs outputs)
    {
        PreparedTransaction transaction = drive.Transaction;
        drive.Untold ??= new SortedDictionary<int, long>(Enumerable.Range(0, transaction.Others.Length).ToDictionary(part => part, _ => 0L));
        foreach (int part in drive.Untold.Where(one => one.Value <= nowMs).Select(one => one.Key).ToArray())
        {
            drive.Untold[part] = UnderWay;
            var finish = new FinishPart(transaction.Id, decidedBelow, IsCommitted: true);
            outputs.Calls.Add(new TransactionCall(transaction.Id, part, transaction.Others[part].Address, finish));
        }

        return drive.Untold.Count == 0 ? new ForgetTransaction(transaction.Id) : null;
    }

    /// <summary>A participant has voted, and may not give up by itself.</summary>
    private static FinishPart? Await(Drive drive, long nowMs, GroupOutputs outputs)
    {
        TransactionId id = drive.Transaction.Id;
        if (drive.IsOrphan)
        {
            return new FinishPart(id, new TransactionId(id.Group, 0, 0), IsCommitted: false);
        }

        if (drive.DueMs <= nowMs)
        {
            drive.DueMs = UnderWay;
            outputs.Calls.Add(new TransactionCall(id, 0, drive.Transaction.Address, new AskCoordinator(id)));
        }

        return null;
    }

    /// <summary>
    /// Who may run, in the order of the queue. A transaction must not pass anybody who wants one of its keys, and nobody behind it gets those. A plain command locks nothing, so it goes in front of all.
    /// </summary>
    private static List<Waiter> NextWaiters(TransactionTable table, long logTime)
    {
        List<Waiter> next = [.. table.Waiters.Where(waiter => waiter.Message is null && table.CanRun(waiter, logTime))];
        var claimed = new HashSet<string>(StringComparer.Ordinal);
        foreach (Waiter waiter in table.Waiters.Where(waiter => waiter.Message is not null))
        {
            if (table.NeedsNoKey(waiter, logTime))
            {
                next.Add(waiter);
                continue;
            }

            if (table.CanRun(waiter, logTime) && !waiter.Keys.Any(key => claimed.Contains(table.PlaceOf(key))))
            {
                next.Add(waiter);
            }

            claimed.UnionWith(waiter.Keys.Select(table.PlaceOf));
        }

        return next;
    }

    /// <summary>
    /// A transaction has left the table. One that this group coordinates and was not seen to commit is aborted, or else forgotten, so that nobody holds anything of it. Those that were asked
    /// are told once, which only saves them asking.
    /// </summary>
    private void End(Drive drive, TransactionId decidedBelow, GroupOutputs outputs)
    {
        PreparedTransaction transaction = drive.Transaction;
        _drives.Remove(transaction.Id);
        for (int part = 0; drive.Untold is null && part <= drive.Votes && part < transaction.Others.Length; part++)
        {
            var finish = new FinishPart(transaction.Id, decidedBelow, IsCommitted: false);
            outputs.Calls.Add(new TransactionCall(transaction.Id, part, transaction.Others[part].Address, finish));
        }
    }

    private bool Propose(List<Waiter> waiters, Moment now, GroupOutputs outputs)
    {
        _entries.AddRange(waiters.Select(waiter => LogEntry.Transaction(new ResumeWaiter(waiter.Slot.Value), proposer.Self)));
        if (_entries.Count == 0)
        {
            return false;
        }

        // Until what is proposed is applied, the table does not show what is left to be done.
        proposer.ProposeOwn(_entries, now, outputs);
        Invariant.Require(replica.Last >= applier.Applied, $"last {replica.Last}, applied {applier.Applied}");
        _proposing.ForEach(drive => drive.ProposedThrough = replica.Last);
        _resumedThrough = waiters.Count > 0 ? replica.Last : _resumedThrough;
        _entries.Clear();
        _proposing.Clear();
        return true;
    }

    /// <summary>How far this leader has come with one transaction.</summary>
    private sealed class Drive(PreparedTransaction transaction)
    {
        public PreparedTransaction Transaction { get; } = transaction;

        /// <summary>When the next vote is asked for, or the coordinator is; <see cref="UnderWay"/> while an answer is awaited.</summary>
        public long DueMs { get; set; }

        /// <summary>So many of the other parts have said yes.</summary>
        public int Votes { get; set; }

        /// <summary>The values of this group's part and of those that have said yes.</summary>
        public List<byte> Values { get; } = [.. (transaction.Effects?.Values ?? default).Span];

        /// <summary>What the next one has said instead, or null.</summary>
        public StoredResult? Refusal { get; set; }

        /// <summary>The parts that are not known to have committed, each with the time at which it is told; null before the commit.</summary>
        public SortedDictionary<int, long>? Untold { get; set; }

        /// <summary>Whether the coordinator has said that it does not know it.</summary>
        public bool IsOrphan { get; set; }

        public bool IsReported { get; set; }

        public Slot ProposedThrough { get; set; }
    }
}
