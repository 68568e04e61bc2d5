namespace Dike.Workflows;

/// <summary>Decides which steps must not run. The history records each decision, so a replay need not know the policy.</summary>
internal interface IStopPolicy
{
    /// <summary>Ends or stops steps that get no outcome from outside.</summary>
    /// <param name="replay">It has seen all events.</param>
    /// <param name="open">Its steps without an outcome.</param>
    /// <returns>Whether a step has ended.</returns>
    bool EndSteps(WorkflowReplay replay, List<LiveStep> open);

    /// <summary>Starts a step that has no outcome, unless it must wait.</summary>
    void Follow(WorkflowReplay replay, LiveStep step);
}
