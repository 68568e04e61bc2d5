using Dike.Paxos;

namespace Dike.Node.Groups.Versions;

/// <summary>
/// When a leader raises the machine version: first of all as a group gets its first commands, later when every member's build is known to have a higher one.
/// Only proposes; what an entry does is up to the log. Called by the <see cref="Proposer"/>.
/// </summary>
internal sealed class VersionPlan(MachineContract contract)
{
    private Slot _proposedAt;

    /// <summary>What the members' builds can apply; null until the group is told.</summary>
    public MemberVersions? Support { get; set; }

    public IDeployBarrier? Barrier { get; init; }

    /// <summary>Whether a version is due, and waits for the barrier: the previous build could not serve the group afterwards.</summary>
    public bool IsHeld { get; private set; }

    // A leader that does not know all builds goes by those that it knows: another member that lacks the version stalls and says so, which no guess could avoid for sure.
    private int First => Math.Clamp(Support?.LowestVersion ?? contract.Version, contract.MinVersion, contract.Version);

    /// <summary>What a batch names as its version; counts only in a log that has made none active.</summary>
    public int Named(int active) => active == 0 ? First : active;

    /// <summary>The version to raise to, or null.</summary>
    /// <param name="active">The active version in the applied state.</param>
    /// <param name="applied">The last applied slot.</param>
    /// <param name="hasCommands">Whether commands are about to be proposed: an idle group is not woken to get its first version.</param>
    public int? Next(int active, Slot applied, bool hasCommands)
    {
        int? next = FindNext(active, applied, hasCommands);
        IsHeld = next is not null && (active > 0 || !hasCommands) && Barrier?.Await() is not null;
        return IsHeld ? null : next;
    }

    private int? FindNext(int active, Slot applied, bool hasCommands)
    {
        if (IsUnderWay(applied))
        {
            return null;
        }

        if (active == 0)
        {
            return hasCommands || Support is { RaisesWhenIdle: true, LowestVersion: > 1 } ? First : null;
        }

        return Support is { AreAllKnown: true } support && support.LowestVersion > active && support.LowestVersion >= support.HighestMinVersion ? support.LowestVersion : null;
    }

    /// <summary>Whether this epoch has proposed a version that is not applied yet.</summary>
    public bool IsUnderWay(Slot applied) => _proposedAt > applied;

    /// <summary>An entry got this slot: until it is applied there is nothing more to propose.</summary>
    public void Proposed(Slot slot)
    {
        Invariant.Require(slot > _proposedAt, $"slot {slot} after {_proposedAt}");
        _proposedAt = slot;
    }

    /// <summary>The epoch is over: what it proposed may be lost.</summary>
    public void EndEpoch() => _proposedAt = Slot.None;
}
