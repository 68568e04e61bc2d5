using System.Diagnostics.CodeAnalysis;

namespace Dike.Workflows;

/// <summary>The engine's asserts. A broken one fails its command on all replicas alike, so the instance keeps its last good history.</summary>
internal static class WorkflowInvariant
{
    public static void Require([DoesNotReturnIf(false)] bool holds, string fault, StoredStep? step = null)
    {
        if (!holds)
        {
            throw new InvalidOperationException(step is null ? $"Invariant broken: {fault}." : $"Invariant broken: the step {step} {fault}.");
        }
    }

    /// <summary>For a <see cref="SuspendedRun"/>, which other replicas may lack. So this exception halts the replica.</summary>
    public static void RequireOfRun([DoesNotReturnIf(false)] bool holds, string fault)
    {
        if (!holds)
        {
            throw new InvalidProgramException($"Invariant broken: a workflow's suspended run {fault}.");
        }
    }
}
