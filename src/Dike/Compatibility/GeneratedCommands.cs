namespace Dike.Compatibility;

/// <summary>
/// The wire names of the commands and queries that the generator adds to a machine. Logs and contracts hold them, so none may change.
/// </summary>
internal static class GeneratedCommands
{
    /// <summary>The timer of a machine with <c>ExpireAfter</c>.</summary>
    public const string Expire = "DikeExpire";

    /// <summary>The fields that store a workflow's signals and updates. The name of the signal or update follows.</summary>
    public const string SignalField = "_signal_", UpdateField = "_update_";

    /// <summary>Every name below begins with this.</summary>
    public const string WorkflowPrefix = "Workflow";

    public const string Start = WorkflowPrefix + "Start";

    /// <summary>Starts a workflow as the child of another.</summary>
    public const string RunAsChild = WorkflowPrefix + "Run";

    public const string Cancel = WorkflowPrefix + "Cancel";

    public const string Retry = WorkflowPrefix + "Retry";

    /// <summary>Ends a delay, or expires an instance. Tools tell by this command that a machine has a workflow.</summary>
    public const string Timer = WorkflowPrefix + "Timer";

    /// <summary>Tells a child that its parent has cancelled it, or whether the parent waits for it.</summary>
    public const string Notify = WorkflowPrefix + "Notify";

    /// <summary>Tells a workflow that an operator has discarded the work that a step waits for.</summary>
    public const string Discarded = WorkflowPrefix + "Discarded";

    /// <summary>The timer that throws on purpose, to leave a dead letter for a failed instance.</summary>
    public const string Failed = WorkflowPrefix + "Failed";

    public const string RejectUpdate = WorkflowPrefix + "RejectUpdate";

    public const string StatusQuery = WorkflowPrefix + "Status";

    public const string StepsQuery = WorkflowPrefix + "Steps";

    public const string ResultQuery = WorkflowPrefix + "Result";

    public const string StateQuery = WorkflowPrefix + "State";

    public const string OutcomeQuery = WorkflowPrefix + "Outcome";

    /// <summary>The name of the signal follows.</summary>
    public const string SignalPrefix = WorkflowPrefix + "Signal";

    /// <summary>The name of a signal that may also start the instance follows.</summary>
    public const string SignalOrStartPrefix = WorkflowPrefix + "SignalOrStart";

    /// <summary>The name of the update follows.</summary>
    public const string UpdatePrefix = WorkflowPrefix + "Update";

    /// <summary>The id of the step whose outcome the command brings follows.</summary>
    public const string StepPrefix = WorkflowPrefix + "_";

    /// <summary>The <see cref="StepPrefix"/> of a step that is a child workflow. The child's machine follows.</summary>
    public const string ChildStepPrefix = StepPrefix + "workflow_";

    /// <summary>The name of a step, such as <c>effect Charge</c>, as part of an identifier.</summary>
    public static string IdOfStep(string step) => string.Concat(step.Select(letter => char.IsLetterOrDigit(letter) ? letter : '_'));

    /// <summary>Whether this is the name of a workflow's command or query.</summary>
    public static bool IsOfWorkflow(string name) =>
        name is Start or RunAsChild or Cancel or Retry or Timer or Notify or Discarded or Failed or RejectUpdate
            or StatusQuery or StepsQuery or ResultQuery or StateQuery or OutcomeQuery
        || name.StartsWith(StepPrefix, StringComparison.Ordinal)
        || name.StartsWith(SignalPrefix, StringComparison.Ordinal)
        || name.StartsWith(UpdatePrefix, StringComparison.Ordinal);
}
