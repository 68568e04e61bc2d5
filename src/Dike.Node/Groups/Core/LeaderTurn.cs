namespace Dike.Node.Groups;

/// <summary>Ends a log's turn: proposes the gathered commands and runs the leader's jobs, unless a deploy or a stop holds the log.</summary>
/// <param name="rings">The log's own group first.</param>
/// <param name="awake">Those that take part.</param>
/// <param name="progress">Applies what is decided.</param>
/// <param name="leadership">Who leads.</param>
/// <param name="resting">Knows of a stop.</param>
internal sealed class LeaderTurn(List<RingCore> rings, AwakeRings awake, Progress progress, Leadership leadership, RestingSnapshot resting)
{
    private int _first;

    private Proposer Own => rings[0].Proposer;

    /// <summary>Whether this replica leads, and must neither log commands nor advance its jobs.</summary>
    public bool IsHeld() => leadership.IsLeader
        && (!Own.Revisions.KnowsRevision() || progress.Deploy.IsWaiting || progress.Deploy.IsPaused || resting.IsStopping);

    public void End(Moment now, GroupOutputs outputs, bool runsTimers)
    {
        foreach (RingCore ring in awake)
        {
            GroupOutputs own = ring.Of(outputs);
            foreach (LeaderJob job in ring.Proposer.Jobs)
            {
                job.Follow(now, own);
            }
        }

        if (IsHeld())
        {
            // What is decided already may end the hold.
            progress.Absorb(now, outputs);
            if (outputs.IsSuspended)
            {
                return;
            }
        }

        // While a deploy slows the writers, the rings take turns at being first to its allowance.
        bool hasAllowance = Own.Allowance > 0;
        _first = progress.Deploy.Pace is { SlowsWriters: true } ? (_first + (hasAllowance ? 1 : 0)) % rings.Count : 0;
        runsTimers &= hasAllowance;
        Propose(rings[_first].Lane, int.MaxValue, now, outputs, runsTimers);
        Propose(0, rings[_first].Lane, now, outputs, runsTimers);
        progress.Absorb(now, outputs);
        foreach (RingCore ring in awake)
        {
            if (runsTimers && !ring.AppliedRing.IsAway && (ring == rings[0] || ring.Proposer.Allowance > 0))
            {
                Advance(ring, now, outputs);
            }
        }

        if (progress.Deploy.IsBusy && !outputs.AppliesLater && !outputs.NeedsShard)
        {
            Switch(now, outputs);
        }
    }

    private void Propose(int firstLane, int endLane, Moment now, GroupOutputs outputs, bool runsTimers)
    {
        foreach (RingCore ring in awake)
        {
            if (ring.Lane >= firstLane && ring.Lane < endLane)
            {
                Propose(ring, now, outputs, runsTimers);
            }
        }
    }

    private void Propose(RingCore ring, Moment now, GroupOutputs outputs, bool runsTimers)
    {
        GroupOutputs own = ring.Of(outputs);
        Proposer proposer = ring.Proposer;
        IReadOnlyList<Unproposed> left = IsHeld() || ring.AppliedRing.IsAway
            ? proposer.Withhold(leadership.CanServe && !ring.AppliedRing.IsAway, now, own)
            : proposer.Propose(now, own, runsTimers && proposer.Allowance > 0);
        ring.Redirects.Unproposed(left, own);
    }

    private void Advance(RingCore ring, Moment now, GroupOutputs outputs)
    {
        GroupOutputs own = ring.Of(outputs);
        foreach (LeaderJob job in ring.Proposer.Jobs)
        {
            if (!outputs.IsSuspended && !IsHeld() && job.Advance(now, own))
            {
                progress.Absorb(now, outputs);
            }
        }
    }

    private void Switch(Moment now, GroupOutputs outputs)
    {
        if (progress.Deploy.Advance(now, outputs) is { } change && IsHeld() && !resting.IsStopping
            && Own.ProposeRevision(change, now, outputs))
        {
            outputs.Switch = change;
            outputs.RisksResults = progress.Deploy.Takeover.RisksResults;
        }

        progress.Absorb(now, outputs);
    }
}
