using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>The limits of a procedure, and how the group refuses one. They are constants, because they decide what it comes to.</summary>
internal static class ProcedureResults
{
    public const int MostChangedKeys = 10_000;

    /// <summary>Each entry of an index that a look-up reads counts as a call.</summary>
    public const int MostCalls = 100_000;

    /// <summary>For the arguments of all calls, and of all that they leave for later.</summary>
    public const int MostBytes = 64 << 20;

    public const string LimitCode = "procedure-too-large";
    public const string OtherLogCode = "procedure-other-log";

    public static StoredResult TooManyKeys(Slot slot) => TooLarge(slot, "run commands on 10,000 keys");

    public static StoredResult TooManyCalls(Slot slot) => TooLarge(slot, "make 100,000 calls, counting each entry that a look-up reads");

    public static StoredResult TooManyBytes(Slot slot) => TooLarge(slot, "pass 64 MiB to its calls, timers, messages, effects and events");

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

    private static StoredResult TooLarge(Slot slot, string limit) =>
        StoredResult.Rejected(slot, LimitCode, $"A procedure may {limit}. This one has changed nothing. Divide its work among several calls.");
}
