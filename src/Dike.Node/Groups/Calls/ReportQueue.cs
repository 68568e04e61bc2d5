using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// The reports of one ring that wait for the <see cref="ReportPace"/>, in order. A leader passes them to a follower if it can, and a report that
/// would wait past its deadline is refused at once. Owned by the <see cref="Reader"/>.
/// </summary>
internal sealed class ReportQueue(Replica replica, AppliedRing applier, Leadership leadership, ReportPace pace, int lane)
{
    /// <summary>A follower that lacks more slots would keep a report waiting for longer than the leader does.</summary>
    private const int MostLag = 16_384;

    private readonly Queue<(long ReadId, long CostMs)> _waiting = new();
    private long _waitingMs;

    /// <returns>0 unless the call is a report.</returns>
    public long CostOf(Call call, in Moment now) => call.Scan is null ? pace.CostOf(lane, call.Method, now.MonotonicMs) : 0;

    /// <summary>The answer that sends a report to a follower, or null. Only a leader can keep locks away from a read that waits for them.</summary>
    public CallResult? TryPass(CallTicket ticket, Call call) =>
        call.Extras is { Pass: ReadPass.Allowed } && leadership.FindSpareFollower() is { } follower && replica.FollowerLag <= MostLag
            && applier.Rings.All.All(static ring => ring.Transactions.IsIdle)
            ? new CallResult(ticket.Correlation, CallStatus.ReplyElsewhere, Outcome.NotApplied, 0, "", follower, default)
            : null;

    /// <returns>Its refusal, or null if it waits.</returns>
    public CallResult? Add(long readId, in PendingQuery report, long costMs, in Moment now)
    {
        Invariant.Require(costMs > 0 && (_waiting.Count > 0 || _waitingMs == 0), $"{_waiting.Count} reports wait for {_waitingMs} ms");
        long waitMs = pace.DurationOf(_waitingMs);
        if (_waiting.Count > 0 && now.MonotonicMs + waitMs + costMs >= report.DeadlineMs)
        {
            return Answer.Overloaded(
                report.Ticket,
                $"{_waiting.Count} long read-only procedures of this ring wait for about {waitMs} ms, so this one would miss its timeout. "
                + "Send fewer at once, read fewer keys, or give it more time.");
        }

        _waiting.Enqueue((readId, costMs));
        _waitingMs += costMs;
        return null;
    }

    /// <summary>Finds the report whose turn it is. It stays until <see cref="Remove"/>.</summary>
    public bool TryFindNext(PendingQueries queries, in Moment now, out long readId, out PendingQuery report)
    {
        while (_waiting.TryPeek(out (long ReadId, long) first))
        {
            readId = first.ReadId;
            if (queries.TryFind(readId, out report))
            {
                return pace.TryStart(lane, now);
            }

            // It has expired, or its caller has gone.
            Remove();
        }

        (readId, report) = (0, default);
        return false;
    }

    public void Remove() => _waitingMs -= _waiting.Dequeue().CostMs;

    public void NoteProcedure(uint method, int calls, TimeSpan time, in Moment now, GroupOutputs outputs) =>
        pace.NoteProcedure(lane, method, ReportPace.CostOf(calls, time), now, outputs);

    public void NoteQuery() => pace.NoteQuery();
}
