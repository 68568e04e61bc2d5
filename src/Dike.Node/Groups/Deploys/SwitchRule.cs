using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>When a leader may log a switch. Pure.</summary>
internal static class SwitchRule
{
    /// <param name="reports">Of the members that can be reached, the leader included.</param>
    /// <param name="members">How many members the group has.</param>
    /// <param name="log">The leader's position. All of its log is decided.</param>
    /// <param name="hasWaited">Whether members that are away have had their time to return.</param>
    /// <param name="trial">The leader's dry run of the commands after its state, or null.</param>
    /// <returns>The entry, or null.</returns>
    public static RevisionChange? Decide(DeployReport[] reports, int members, SwitchPosition log, bool hasWaited, ReplayVerdict? trial)
    {
        Invariant.Require(log.Applied <= log.Last && reports.Length <= members, $"{log}, {reports.Length} reports of {members} members");
        DeployReport[] level = Array.FindAll(reports, one =>
            one.Role is DeployRole.Waits or DeployRole.Refuses && (one.Applied, one.LastChange) == (log.Applied, log.LastChange));

        // A majority must have the state on disk, or the loss of one node could lose it.
        DeployReport[] ready =
        [
            .. level.Where(one => one.Role == DeployRole.Waits).GroupBy(one => (one.Build, one.MigratedHash))
                .Where(alike => alike.Count() >= Quorum.Of(members)).SelectMany(alike => alike),
        ];
        if (ready.Select(one => one.Revision).FirstOrDefault(revision => revision is not null) is not { } next)
        {
            return null;
        }

        // A caller has its answer only from a member that applied the command.
        if (log.Applied == log.Last || (log.IsUniform && level.Count(one => one.IsClean) == members))
        {
            return new RevisionChange(RevisionChangeKind.Switch, log.Applied, next);
        }

        bool isBest = Array.TrueForAll(reports, one => one.Role != DeployRole.Applies && !(one.Snapshot?.Slot > log.Applied));
        if (!isBest || trial?.Build != next.Id || (level.Length < members && !hasWaited))
        {
            return null;
        }

        return KeepsResults(trial, reports, members) || (trial.IsAcceptable && Array.Exists(ready, one => one.AcceptsReplay))
            ? new RevisionChange(RevisionChangeKind.Replay, log.Applied, next)
            : null;
    }

    /// <summary>Whether a replay reaches no changed code, or only in a command that no member has got past, and so none has answered.</summary>
    public static bool KeepsResults(ReplayVerdict trial, DeployReport[] reports, int members)
    {
        return trial.FirstChange is null || (trial.SoleChange != Slot.None && reports.Count(NeverPassed) == members);

        bool NeverPassed(DeployReport one) => one.Quarantined == trial.SoleChange;
    }
}

/// <param name="Applied">The slot whose state the leader holds.</param>
/// <param name="Last">The end of its log.</param>
/// <param name="LastChange">The slot of its last revision entry.</param>
/// <param name="IsUniform">See <see cref="RevisionGate.IsUniform"/>.</param>
internal readonly record struct SwitchPosition(Slot Applied, Slot Last, Slot LastChange, bool IsUniform);
