using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>How the group refuses a procedure, other than for its <see cref="ProcedureBudget">limits</see>.</summary>
internal static class ProcedureResults
{
    public const string OtherLogCode = "procedure-other-log";

    public static StoredResult OtherLog(Slot slot, string machine, string ring) => StoredResult.Rejected(
        slot,
        OtherLogCode,
        $"A procedure of the ring '{ring}' cannot use '{machine}', because both must have one partition, and share a log. "
        + "Use a transaction or a message instead, or restore both rings into one log.");

    public static string NotJoined(string machine) =>
        $"its procedure uses '{machine}', whose ring is not in this log. Register that class on all nodes, with one partition; see 'dike status'";

    public static string Closed(AppliedRing ring) => $"it needs the ring '{ring.Description.Ring}', and there {ring.ClosedReason}";

    public static StoredResult TooEarly(Slot slot) => StoredResult.TooEarly(slot) with
    {
        LocalMessage = "procedures need feature level 8. 'dike status' shows what holds it back",
    };

    public static StoredResult InTransaction(Slot slot) =>
        StoredResult.Failed(slot, new NotSupportedException("A procedure is a transaction of its own, and cannot be part of another."));
}
