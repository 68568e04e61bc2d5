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
}
