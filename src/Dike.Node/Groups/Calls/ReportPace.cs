using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// Decides when the reports of a log run. A report is a read-only procedure that has lately taken long. Nothing can interrupt one, so only one
/// runs in a turn, and while the leader has other callers, they get two thirds of its time. Not replicated. Owned by the <see cref="LogCore"/>.
/// </summary>
/// <param name="replica">The replica of the log.</param>
/// <param name="askForTurn">Has another turn follow, even without an input.</param>
internal sealed class ReportPace(Replica replica, Action<GroupOutputs> askForTurn)
{
    /// <summary>From this cost on, a procedure is a report.</summary>
    private const long LongMs = 2;

    private const int PausesPerReport = 2;
    private const long LongestPauseMs = 200;

    /// <summary>A leader that passes a report on learns its cost no more, so after this time it runs one itself.</summary>
    private const long KeptCostMs = 30_000;

    private readonly Dictionary<(int Lane, uint Method), (long Ms, long AtMs)> _costs = [];
    private Moment _ranAt;
    private Slot _logEnd;
    private int _lastLane = -1;
    private (int Lane, long UntilMs) _next;
    private long _pauseEndMs;
    private bool _hasOtherReads;

    private bool HasOtherCallers => replica.IsLeader && (_hasOtherReads || replica.Last > _logEnd);

    /// <summary>The cost of a run. A few calls can look slow because of the compiler, a garbage collection or a busy host.</summary>
    public static long CostOf(int calls, TimeSpan time) =>
        Math.Max(calls / 1_000, calls >= 100 || time.TotalMilliseconds >= LongestPauseMs ? (long)time.TotalMilliseconds : 0);

    /// <returns>About what a run of the procedure takes, or 0 if it is no report.</returns>
    public long CostOf(int lane, uint method, long nowMs) =>
        _costs.Count > 0 && _costs.TryGetValue((lane, method), out (long Ms, long AtMs) cost) && nowMs - cost.AtMs < KeptCostMs ? cost.Ms : 0;

    /// <summary>How long reports of this total cost take, with their pauses.</summary>
    public long DurationOf(long costMs) => HasOtherCallers ? (1 + PausesPerReport) * costMs : costMs;

    /// <summary>Whether a report of a ring may start. If not, that ring may get the next place, so that no other starves it.</summary>
    public bool TryStart(int lane, in Moment now)
    {
        bool isReserved = now.MonotonicMs < _next.UntilMs;
        if (now != _ranAt && (!HasOtherCallers || now.MonotonicMs >= _pauseEndMs) && (!isReserved || _next.Lane == lane))
        {
            return true;
        }

        if (!isReserved && lane != _lastLane)
        {
            _next = (lane, Math.Max(now.MonotonicMs, _pauseEndMs) + LongestPauseMs);
        }

        return false;
    }

    public void NoteQuery() => _hasOtherReads = true;

    public void NoteProcedure(int lane, uint method, long costMs, in Moment now, GroupOutputs outputs)
    {
        long expected = CostOf(lane, method, now.MonotonicMs);
        if (expected > 0 && _next.Lane == lane)
        {
            _next = default;
        }

        // Its arguments decide what it costs, so one short run proves little.
        if (Math.Max(costMs, expected / 2) is >= LongMs and long estimate)
        {
            _costs[(lane, method)] = (estimate, now.MonotonicMs);
        }
        else if (_costs.Count > 0)
        {
            _costs.Remove((lane, method));
        }

        if (costMs < LongMs)
        {
            NoteQuery();
            return;
        }

        _ranAt = now;
        _lastLane = lane;
        _logEnd = replica.Decided;
        _hasOtherReads = false;
        _pauseEndMs = now.MonotonicMs + costMs + Math.Min(PausesPerReport * costMs, LongestPauseMs);
        askForTurn(outputs);
    }
}
