using Dike.Node.Replicated;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>The admission rules for a call whose entry runs commands in other rings of the log, which never see that call.</summary>
/// <param name="rings">All rings of the log.</param>
internal sealed class StepAdmission(List<RingCore> rings)
{
    /// <summary>Refuses a procedure that a ring it can reach would refuse.</summary>
    public CallResult? RefuseProcedure(in IncomingCall call)
    {
        if (call.Command is not null || call.AppliedRing.Contract.FindProcedure(call.Call.Method) is not { } procedure
            || call.IsRepeatAt(call.LogTime))
        {
            return null;
        }

        RingCore? ring = null;
        foreach (ProcedureUse use in procedure.Uses)
        {
            if (use.Machine != ring?.AppliedRing.Contract)
            {
                ring = Find(ProcedureReach.FindRing(call.AppliedRing, use.Machine));
                if (FindDelay(ring, use.Machine) is { } delay)
                {
                    // No ring ever joins a log that is not shared, and apply rejects the call.
                    return call.AppliedRing.Rings.IsShared ? call.RetryLater(delay) : null;
                }
            }

            if (use.Method is { IsQuery: false } command && ring!.OutboxLimit.RefuseStep(command.Tag, call) is { } refusal)
            {
                return refusal;
            }

            if (use.Kind == ProcedureUseKind.Index && RefuseWithoutIndex(ring!.AppliedRing, use.Name, call) is { } unready)
            {
                return unready;
            }
        }

        return null;
    }

    /// <summary>Whether a transaction can be a <see cref="SingleEntry"/>. Any doubt leaves it to the usual paths.</summary>
    public bool TakesWhole(in IncomingCall call)
    {
        // The claim of an idempotency key in another ring is a call of its own.
        if (call.Command is not BeginTransaction { Parts.Length: > 1 } begin || call.Call.Extras is { IsClaim: true } or { HomePart: not null }
            || !call.AppliedRing.Rings.IsShared || call.AppliedRing.Tables.Level < FeatureLevels.Procedures)
        {
            return false;
        }

        for (int part = 1; part < begin.Parts.Length; part++)
        {
            if (Find(SingleEntryCommits.FindRing(call.AppliedRing, begin.Parts[part].Address)) is not { } ring
                || !Admits(ring, begin.Parts[part], call))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Its entry would build the rest of the index, whatever the memory guard says.</summary>
    private static CallResult? RefuseWithoutIndex(AppliedRing ring, string name, in IncomingCall call)
    {
        if (ring.States.Indexes is not { IsBuilding: true } indexes || !indexes.IsFarFromBuilt(PositionOf(ring.Contract, name)))
        {
            return null;
        }

        string index = $"the index {name} of '{ring.Description.Ring}'";
        return indexes.LacksMemory
            ? Growth.Refuse(call.Ticket, call.Call, $"The heap has no room for {index}, which this procedure needs. Delete keys, or raise its limit.")
            : call.RetryLater($"it is building {index}, which this procedure needs");
    }

    private static int PositionOf(MachineContract machine, string name) => Array.FindIndex(machine.Indexes, index => index.Name == name);

    private static bool IsLeaving(RingCore ring) => ring.Options.IsDeleting(ring.AppliedRing.Description.Group.Value);

    private static bool Admits(RingCore ring, TransactionPart part, in IncomingCall whole)
    {
        AppliedRing applier = ring.AppliedRing;
        var own = new BeginTransaction([part]);
        IncomingCall call = whole with
        {
            Call = whole.Call with { Group = applier.Description.Group.Value, Machine = part.Address.Machine, Key = part.Address.Key, Extras = null },
            Command = own,
            Stamp = null,
            AppliedRing = applier,
            Options = ring.Options,
        };

        // A new revision or version is logged with the ring's own calls.
        return !IsLeaving(ring)
            && CallCheck.Mismatch(call.Call, applier.Contract, ring.Options, own) is null
            && applier.Version.Number == applier.Contract.Version
            && ring.Proposer.Revisions.Covers(call.Call, own)
            && (ring.Split.Refuse(call) ?? call.Node?.RefuseBeforeRestore(call) ?? call.Node?.RefuseWithoutSpace(call)
                ?? call.Node?.RefuseWithoutMemory(call) ?? ring.OutboxLimit.Refuse(call) ?? IndexRoom.Refuse(call, ring.Commands.Bytes)) is null;
    }

    private string? FindDelay(RingCore? ring, MachineContract machine)
    {
        if (ring is null)
        {
            return ProcedureResults.NotJoined(machine.Name);
        }

        RingCore? registry = machine.UniqueRules.Length > 0
            ? rings.Find(static one => one.AppliedRing.Description.Ring == UniqueContract.Name)
            : null;
        return (ring.AppliedRing.IsClosed ? ring : registry) is { AppliedRing.IsClosed: true } closed ? ProcedureResults.Closed(closed.AppliedRing)
            : IsLeaving(ring) ? $"its procedure uses the ring '{ring.AppliedRing.Description.Ring}', which is being deleted"
            : null;
    }

    private RingCore? Find(AppliedRing? applier)
    {
        foreach (RingCore ring in rings)
        {
            if (ring.AppliedRing == applier)
            {
                return ring;
            }
        }

        return null;
    }
}
