using Dike.Paxos;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The results of commands whose unique values cannot be claimed yet.</summary>
internal static class UniqueResults
{
    /// <summary>The values could not be claimed for now.</summary>
    public static StoredResult Pending(Slot slot, string reason) => StoredResult.Aborted(slot, reason) with { Code = UniqueContract.PendingCode };

    public static bool IsPending(StoredResult result) => result is { Status: CallStatus.Aborted, Code: UniqueContract.PendingCode };

    public static StoredResult TooEarly(Slot slot) => StoredResult.TooEarly(slot) with
    {
        LocalMessage = "[DikeUnique] needs feature level 7. 'dike status' shows what holds it back",
    };
}
