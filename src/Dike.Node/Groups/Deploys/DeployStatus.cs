using Dike.Node.Replicated;

namespace Dike.Node.Groups;

internal enum DeployStage
{
    /// <summary>The replica is ready for the deploy's next step, so another node may restart.</summary>
    Standby,

    /// <summary>It is fetching state, or its group is switching. That ends by itself.</summary>
    Switching,

    /// <summary>It needs an operator.</summary>
    Refused,
}

/// <summary>Why a replica with another build than its group serves no calls.</summary>
/// <param name="Stage">How far it is.</param>
/// <param name="Text">For operators and callers, without a final period.</param>
internal sealed record DeployStatus(DeployStage Stage, string Text)
{
    public static DeployStatus Standby { get; } = new(DeployStage.Standby, "This replica has another build than its group, and waits for the deploy");

    public static DeployStatus Switching { get; } =
        new(DeployStage.Switching, "This replica is loading the group's state for a deploy. Wait for that before you stop another node");

    public static DeployStatus NoMajority { get; } =
        new(DeployStage.Standby, "No member runs the group's build, and no other build has a majority. Deploy one build to the remaining nodes");

    public static DeployStatus CannotMigrate(ActiveRevision active) => new(
        DeployStage.Refused,
        $"This build of {active.Current!.Sheet.Machine} cannot take over the stored data, which is unchanged: {active.Refusal!.TrimEnd('.')}");

    public static DeployStatus MigratesDifferently(Revision own) => new(
        DeployStage.Refused,
        $"Replicas of this build of {own.Sheet.Machine} migrate one state to different results. Make its migration and initial values deterministic");

    public static DeployStatus NeedsOldCode(Revision logged, Revision own, DeployStage stage) => new(
        stage,
        $"The log has commands of another build of {own.Sheet.Machine} (revision {logged}), and no running member has their results. "
        + "The data is kept. Start any member that is down, or start the previous build once and stop it cleanly. To run those commands again "
        + $"with this build, which may change their results, set Dike:StateMachines:{own.Sheet.Machine}:AcceptReplay to {own}");
}
