namespace Dike.Workflows;

/// <summary>
/// The rules under which a round of a workflow began. Every step replays the whole round, so a changed rule applies only to new rounds.
/// Ordinals of the history's format: never reused.
/// </summary>
internal enum WorkflowRules : byte
{
    /// <summary>GUIDs come from the round's random numbers.</summary>
    Initial = 1,

    /// <summary>
    /// GUIDs and the steps' ids come from the round's secret. A helper's end stops the losers of its races, a stopped helper takes no signal,
    /// and compensation may cross the limit of steps. Needs <see cref="Wire.FeatureLevels.WorkflowScopes"/>.
    /// </summary>
    Scopes = 2,

    /// <summary>
    /// A helper that has lost a race leaves a signal to any other wait, and the method runs in the invariant culture instead of the host's.
    /// A replay goes by the checked blocks. Needs <see cref="Wire.FeatureLevels.KeptSignals"/>.
    /// </summary>
    YieldingLosers = 3,

    /// <summary>
    /// A refusal throws a <see cref="DikeWorkflowRefusedException"/>. A round gets these rules with its first refusal, because it replays alike
    /// until then. Needs <see cref="Wire.FeatureLevels.OwedWork"/>.
    /// </summary>
    OwnRefusals = 4,
}
