using System.Buffers.Binary;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using static System.FormattableString;

namespace Dike.Workflows;

/// <summary>Derives the ids of a round's calls from the round and the call alone. It indexes settled steps, and searches the others.</summary>
internal sealed class StepIds(WorkflowReplay replay)
{
    private Dictionary<(string Name, string Key, ulong Hash), int>? _settledCalls;
    private HashSet<Guid>? _settledIds;

    // Ids stay taken, so a search that has begun at the same ordinal continues. A loop that starts one child again and again needs that.
    private Dictionary<(string Call, int First), int>? _searches;

    private WorkflowHistory History => replay.History;

    /// <summary>An instance that is restored from a backup repeats the same calls under the same ids, so services can ignore them.</summary>
    /// <remarks>Parallel helpers may then make their calls in another order, so a call counts among its equals instead of among all steps.</remarks>
    public Guid IdOf(LiveStep step)
    {
        StoredStep stored = step.Stored;
        if (History.Rules == WorkflowRules.Initial)
        {
            return CommandContext.IdFrom(Invariant($"{History.Seed} {step.Index} {step.Type.Name} {stored.Arguments.Hash}"), History.Secret);
        }

        ulong arguments = stored.Kind == StepKind.Effect ? XxHash3.HashToUInt64(step.Request?.Arguments ?? []) : stored.Arguments.Hash;
        string call = $"{arguments} {stored.Ring} {stored}";
        int first = CountEarlierEquals(step);
        int ordinal = _searches?.GetValueOrDefault((call, first), first) ?? first;
        for (; ; ordinal++)
        {
            // A retried step keeps its id, also if an edit has changed its arguments.
            Guid id = History.Secret!.GuidOf($"{ordinal} {call}");
            if (!IsTaken(id))
            {
                return id;
            }

            (_searches ??= [])[(call, first)] = ordinal + 1;
        }
    }

    /// <summary>The origin of a request or a child's start. What its target starts keeps its ids, whichever command led to the step.</summary>
    public IdSecret OriginOf(LiveStep step)
    {
        Guid id = step.Stored.Kind == StepKind.Ask ? IdOf(step) : step.Stored.Id;
        return History.Secret!.OriginOf(BinaryPrimitives.ReadUInt128BigEndian(id.ToByteArray()), 0);
    }

    /// <summary>Takes a step that leaves <see cref="WorkflowReplay.Open"/>.</summary>
    public void NoteSettled(StoredStep step)
    {
        if (!step.IsWait)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(_settledCalls ??= [], CallOf(step), out _)++;
            (_settledIds ??= []).Add(step.Id);
        }
    }

    private static (string Name, string Key, ulong Hash) CallOf(StoredStep step) => (step.Name, step.Key, step.Arguments.Hash);

    private int CountEarlierEquals(LiveStep step)
    {
        (string Name, string Key, ulong Hash) call = CallOf(step.Stored);
        int count = _settledCalls?.GetValueOrDefault(call) ?? 0;
        foreach (LiveStep other in replay.Open)
        {
            if (other.Index < step.Index && CallOf(other.Stored) == call)
            {
                count++;
            }
        }

        return count;
    }

    private bool IsTaken(Guid id)
    {
        foreach (LiveStep open in replay.Open)
        {
            if (open.Stored.Id == id)
            {
                return true;
            }
        }

        for (int unreached = replay.Steps.Count; unreached < History.Steps.Count; unreached++)
        {
            if (History.Steps[unreached].Id == id)
            {
                return true;
            }
        }

        return _settledIds?.Contains(id) == true;
    }
}
