namespace Dike.Workflows;

/// <summary>Thrown inside a workflow by <c>flow.Fail</c>. If it leaves the method, the instance fails with its code.</summary>
public sealed class DikeWorkflowFailException : Exception
{
    internal DikeWorkflowFailException(string code, string message)
        : base(message) => Code = code;

    /// <summary>Why the workflow fails.</summary>
    public string Code { get; }
}
