using Dike.Paxos;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The results and votes of commands that gain unique values.</summary>
internal static class UniqueResults
{
    private const string GainsCode = "unique-gains";

    /// <summary>Sends a command, an attempt or a last agent's part to the ordered path. No caller gets it.</summary>
    public static StoredResult MustClaim(Slot slot) => StoredResult.Aborted(slot, "it takes a unique value") with { Code = GainsCode };

    public static bool IsMustClaim(StoredResult result) => result is { Status: CallStatus.Aborted, Code: GainsCode };

    /// <summary>A participant's yes, which holds only if the coordinator claims the values that its part gains.</summary>
    public static StoredResult WithGains(StoredResult vote) => vote with { Code = GainsCode };

    public static bool HasGains(StoredResult vote) => vote is { Status: CallStatus.Done, Code: GainsCode };

    /// <summary>The values could not be claimed for now.</summary>
    public static StoredResult Pending(Slot slot, string reason) => StoredResult.Aborted(slot, reason) with { Code = UniqueContract.PendingCode };

    public static bool IsPending(StoredResult result) => result is { Status: CallStatus.Aborted, Code: UniqueContract.PendingCode };

    public static StoredResult TooEarly(Slot slot) => StoredResult.TooEarly(slot) with
    {
        LocalMessage = "[DikeUnique] needs feature level 7. 'dike status' shows what holds it back",
    };
}
