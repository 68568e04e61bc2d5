namespace Dike.Workflows;

/// <summary>Thrown inside a workflow by a cancel, once. If it leaves the method, the instance ends as cancelled.</summary>
public sealed class WorkflowCancelledException() : Exception("The workflow was cancelled.");
