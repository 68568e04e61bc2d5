using Dike.Node.Groups.Transactions;

namespace Dike.Node.Groups;

/// <summary>What a group proposes at the end of a turn, and when a deploy or a stop holds that back.</summary>
internal sealed class LeaderTurn(
    Proposer proposer,
    TransactionDriver transactions,
    OutboxDriver outbox,
    Progress progress,
    Referrals referrals,
    Leadership leadership,
    RestingSnapshot resting)
{
    /// <summary>Whether this replica leads, and must neither log commands nor act on its transactions.</summary>
    public bool IsHeld() => leadership.IsLeader
        && (!proposer.Revisions.KnowsRevision() || progress.Deploy.IsWaiting || progress.Deploy.IsPaused || resting.IsStopping);

    public void End(Moment now, GroupOutputs outputs, bool runsTimers)
    {
        outbox.Follow(outputs);
        transactions.Follow(now, outputs);
        if (IsHeld())
        {
            // What is decided already may end the hold.
            progress.Absorb(now, outputs);
            if (outputs.IsSuspended)
            {
                return;
            }
        }

        IReadOnlyList<Unproposed> left = IsHeld() ? proposer.Withhold(leadership.CanServe, now, outputs) : proposer.Propose(now, outputs, runsTimers);
        referrals.Unproposed(left, outputs);
        progress.Absorb(now, outputs);
        if (runsTimers && !outputs.IsSuspended && !IsHeld() && transactions.Advance(now, outputs))
        {
            progress.Absorb(now, outputs);
        }

        if (runsTimers && !outputs.IsSuspended && !IsHeld() && outbox.Advance(now, outputs))
        {
            progress.Absorb(now, outputs);
        }

        if (progress.Deploy.IsBusy && !outputs.AppliesLater && !outputs.NeedsShard)
        {
            Switch(now, outputs);
        }
    }

    private void Switch(Moment now, GroupOutputs outputs)
    {
        if (progress.Deploy.Advance(outputs) is { } change && IsHeld() && !resting.IsStopping && proposer.ProposeRevision(change, now, outputs))
        {
            outputs.Switch = change;
            outputs.RisksResults = progress.Deploy.Takeover.RisksResults;
        }

        progress.Absorb(now, outputs);
    }
}
