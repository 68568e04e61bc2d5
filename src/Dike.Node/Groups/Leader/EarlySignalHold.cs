using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;
using Dike.Workflows;

namespace Dike.Node.Groups;

/// <summary>
/// At feature level 7, the start of a workflow deletes the signals that have waited too long, and so does their timer. Logs must keep those
/// results, so a leader at that level proposes neither. The <see cref="TimerTable"/> holds that timer, and this job holds what may start the key.
/// </summary>
internal sealed class EarlySignalHold(Replica replica, AppliedRing applier, GroupOptions options) : LeaderJob
{
    private const string WayOut =
        "The cluster leaves level 7 a day after its upgrade. To end that wait, set Dike:Cluster:MaxFeatureLevel to 8 on every node.";

    /// <summary>A command is applied a little later than it is admitted.</summary>
    private const long MarginTicks = 2 * TimeSpan.TicksPerSecond;

    private long _lastHeld;

    public override bool IsWaiting => applier.Timers.Held > 0;

    /// <summary>Whether the group's next entry may be applied at level 7.</summary>
    private bool IsActive => applier.Type.HasSignals
        && (applier.Tables.Level == FeatureLevels.WorkflowScopes
            || (applier.Tables.Level < FeatureLevels.WorkflowScopes && options.ClusterLevel() == FeatureLevels.WorkflowScopes));

    private bool MayRaiseLevel => options.ClusterLevel() >= FeatureLevels.KeptSignals;

    /// <summary>An idle group logs no new level, so what it holds would wait for the next call.</summary>
    public override bool IsDue(in Moment now) =>
        replica.IsLeader && IsActive && MayRaiseLevel && !applier.IsClosed && applier.Timers.Held + applier.Outbox.Inbox.Count > 0;

    public override string? FindWarning(long utcTicks) => IsActive && utcTicks - _lastHeld < TimeSpan.TicksPerMinute
        ? $"A workflow cannot start, because feature level 7 would delete a signal that waits for it. {WayOut}"
        : null;

    /// <summary>Whether a timer or message of a key must wait. A null command stands for any.</summary>
    public bool Holds(string key, uint? command, long logTime)
    {
        if (!IsActive || (command is { } tag && applier.Contract.Find(tag) is { } method && !WorkflowCatalog.MayBegin(method)))
        {
            return false;
        }

        if (applier.States.Find(key, caches: false) is not { } machine || !applier.Type.HasOverdueSignal(machine, logTime + MarginTicks))
        {
            return false;
        }

        _lastHeld = logTime;
        return true;
    }

    /// <summary>A delivery passes, because it only fills inboxes. So does any call that the new level's entry will precede.</summary>
    public CallResult? Refuse(in IncomingCall call)
    {
        if (!IsActive || MayRaiseLevel || call.Command is Delivery)
        {
            return null;
        }

        foreach (Call command in CallCheck.CommandsOf(call.Call, call.Command))
        {
            if (Holds(command.Key, command.Method, call.LogTime))
            {
                string reason = $"Key '{ErrorText.ShortKey(command.Key)}' has a signal that is older than KeepEarlySignalsFor, "
                    + $"and feature level 7 would delete it if its workflow started. {WayOut}";
                return Answer.NoQuorum(call.Ticket, reason);
            }
        }

        return null;
    }
}
