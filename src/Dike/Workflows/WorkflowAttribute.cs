namespace Dike.Workflows;

/// <summary>
/// Marks a static async method of a state machine as its workflow. Each key is one instance, which survives crashes and deploys.
/// The method takes its input and a <see cref="WorkflowContext{T}"/>, and returns a <see cref="WorkflowTask"/>.
/// </summary>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class WorkflowAttribute : Attribute
{
    /// <summary>Keeps an earlier form of the workflow for the instances that started on it. You may rename the method.</summary>
    public bool Retired { get; init; }

    /// <summary>
    /// The code whose instances continue on this method where their recorded steps match it: hashes with commas between them, or <c>*</c> for any.
    /// </summary>
    public string? Continues { get; init; }

    /// <summary>
    /// Lets <see cref="Continues"/> also take an instance whose round began below feature level 7, although the types of a recorded step's
    /// arguments have changed. Dike cannot compare those, so check that this method gives the values that the instance has sent.
    /// </summary>
    public bool AcceptsUncomparedArguments { get; init; }

    /// <summary>Whether a key may start again once its instance has ended. Default: never.</summary>
    public DikeWorkflowReuse Reuse { get; init; }

    /// <summary>How long a completed or cancelled instance stays, such as <c>30d</c>. Then its key is forgotten. Default: for ever.</summary>
    public string? KeepFor { get; init; }

    /// <summary>
    /// How long a signal waits for the start of its instance, such as <c>7d</c>. It then becomes a dead letter, which keeps it.
    /// Default: 30 days. With <see cref="KeepFor"/>, such a signal is rejected by default, because it may be meant for a deleted instance.
    /// </summary>
    public string? KeepEarlySignalsFor { get; init; }
}
