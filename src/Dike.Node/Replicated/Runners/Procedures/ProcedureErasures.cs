using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Takes the rules of erasure to what procedures leave: a result or a dead letter of one key can hold the data of any other.</summary>
internal static class ProcedureErasures
{
    /// <summary>Follows an erasure in <paramref name="ring"/>, which has cleared that ring's own results.</summary>
    public static void ClearResults(AppliedRing ring, ulong tag)
    {
        foreach (AppliedRing user in UsersOf(ring).Where(user => user != ring && !user.IsClosed))
        {
            user.Join(new ApplyContext(default, 0, ring.Applied + 1, ring.LogTime));
            Invariant.Require(user.States.Applying == ring.States.Applying, $"ring '{user.Description.Ring}' is not in the slot of an erasure");
            ErasureRules.EraseResults([tag], user.Tables);
        }
    }

    /// <summary>Whether a retry could run a procedure on any key of the ring, so that the ring must remember all its erased keys.</summary>
    public static bool HasDeadLetterFor(AppliedRing ring) => UsersOf(ring).Any(user => ErasureRules.HasProcedureLetter(user.Tables));

    /// <summary>The text for the dead letter of a refused timer or message. That of a procedure has no words of a handler.</summary>
    public static string TextOfLetter(string reason, StoredResult result, HeldCommand command, AppliedRing applier)
    {
        if (applier.Contract.FindProcedure(command.Method) is null || applier.Commands.Procedures.RefusalAt(result.Slot) is not { } refusal)
        {
            return reason;
        }

        bool quotesHandler = refusal.IsByHandler || result.Status != CallStatus.Rejected;
        string step = refusal.Call is { } call ? $" (in {call})" : "";
        return quotesHandler ? $"{result.Status}: {result.Code}{step}" : reason;
    }

    /// <summary>The rings of this log with a writing procedure that uses the ring. Builds of one revision can differ in read-only ones.</summary>
    private static IEnumerable<AppliedRing> UsersOf(AppliedRing ring) => ring.Tables.Level < FeatureLevels.ErasureInProcedures
        ? []
        : ring.Rings.All.Where(user => !user.IsAway && Uses(user.Contract, ring.Contract) && ProcedureReach.FindRing(user, ring.Contract) == ring);

    private static bool Uses(MachineContract user, MachineContract machine) =>
        user.Procedures.Any(procedure => !user.Find(procedure.Tag)!.IsQuery && procedure.Uses.Any(use => use.Machine == machine));
}
