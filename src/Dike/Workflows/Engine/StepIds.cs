using System.Buffers.Binary;
using System.IO.Hashing;
using static System.FormattableString;

namespace Dike.Workflows;

/// <summary>Derives the ids of a round's calls from the round and the call alone.</summary>
internal static class StepIds
{
    /// <summary>An instance that is restored from a backup repeats the same calls under the same ids, so services can ignore them.</summary>
    /// <remarks>Parallel helpers may then make their calls in another order, so a call counts among its equals instead of among all steps.</remarks>
    public static Guid IdOf(LiveStep step, WorkflowHistory history)
    {
        StoredStep stored = step.Stored;
        if (history.Rules == WorkflowRules.Initial)
        {
            return CommandContext.IdFrom(Invariant($"{history.Seed} {step.Index} {step.Type.Name} {stored.Arguments.Hash}"), history.Secret);
        }

        ulong arguments = stored.Kind == StepKind.Effect ? XxHash3.HashToUInt64(step.Request?.Arguments ?? []) : stored.Arguments.Hash;
        int ordinal = history.Steps.Take(step.Index)
            .Count(one => one.Name == stored.Name && one.Key == stored.Key && one.Arguments.Hash == stored.Arguments.Hash);
        for (; ; ordinal++)
        {
            // A retried step keeps its id, also if an edit has changed its arguments.
            Guid id = history.Secret!.GuidOf(Invariant($"{ordinal} {arguments} {stored.Ring} {stored}"));
            if (!history.Steps.Exists(one => one.Id == id))
            {
                return id;
            }
        }
    }

    /// <summary>The origin of a request or a child's start. What its target starts keeps its ids, whichever command led to the step.</summary>
    public static IdSecret OriginOf(LiveStep step, WorkflowHistory history)
    {
        Guid id = step.Stored.Kind == StepKind.Ask ? IdOf(step, history) : step.Stored.Id;
        return history.Secret!.OriginOf(BinaryPrimitives.ReadUInt128BigEndian(id.ToByteArray()), 0);
    }
}
