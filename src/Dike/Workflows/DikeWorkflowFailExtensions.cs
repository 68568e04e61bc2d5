using System.Diagnostics.CodeAnalysis;

namespace Dike.Workflows;

/// <summary>Fails a workflow on purpose. It is an extension method, so a program's own method of this name comes first.</summary>
public static class DikeWorkflowFailExtensions
{
    /// <summary>
    /// Throws an exception that fails the instance with a code, once its <c>finally</c> blocks have run. A parent finds the code in
    /// <see cref="WorkflowStepException.Code"/>, and a caller in <see cref="WorkflowFailedException.Code"/>.
    /// </summary>
    /// <param name="flow">The workflow's context.</param>
    /// <param name="code">Not empty, and none of Dike's own: <c>already-started</c>, <c>cancelled</c> and <c>forgotten</c>.</param>
    /// <param name="message">For people. It is stored, so it must be the same on all replicas. Default: the code.</param>
    /// <returns>Nothing, because it throws. The type lets you write <c>throw flow.Fail(code)</c> where a value is needed.</returns>
    /// <exception cref="DikeWorkflowFailException">Always, if the code is valid.</exception>
    [DoesNotReturn]
    public static Exception Fail(this WorkflowContext flow, string code, string? message = null)
    {
        ArgumentNullException.ThrowIfNull(flow);
        ArgumentException.ThrowIfNullOrEmpty(code);
        if (WorkflowCodes.IsReserved(code))
        {
            throw new ArgumentException($"By the code '{code}', Dike tells a parent that its child has not failed. Choose another.", nameof(code));
        }

        flow.Replay.HasControlledStep = true;
        var failure = new DikeWorkflowFailException(code, string.IsNullOrEmpty(message) ? code : message);
        TaskRunner.Current?.Running?.Unwinding ??= failure;
        throw failure;
    }
}
