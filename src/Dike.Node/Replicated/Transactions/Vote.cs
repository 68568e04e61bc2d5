using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What a group says to commands that it has run for a commit.</summary>
internal enum Vote
{
    Yes,

    /// <summary>A yes that holds only if the coordinator claims the unique values that the part gains.</summary>
    YesIfClaimed,

    /// <summary>A command, an attempt or a last agent's part gains a unique value, so it starts again on the ordered path.</summary>
    StartAgain,

    /// <summary>Any other refusal. The result says which.</summary>
    No,
}

/// <summary>A <see cref="Vote"/> as the result that carries it. Two votes share a code, and differ in their status.</summary>
internal static class VoteCodec
{
    private const string GainsCode = "unique-gains";

    public static Vote Read(StoredResult result) => result switch
    {
        { Status: CallStatus.Done, Code: GainsCode } => Vote.YesIfClaimed,
        { Status: CallStatus.Done } => Vote.Yes,
        { Status: CallStatus.Aborted, Code: GainsCode } => Vote.StartAgain,
        _ => Vote.No,
    };

    public static StoredResult YesIfClaimed(Slot slot, ReadOnlyMemory<byte> values) => StoredResult.Done(slot, values) with { Code = GainsCode };

    /// <summary>No caller gets this result.</summary>
    public static StoredResult StartAgain(Slot slot) => StoredResult.Aborted(slot, "it takes a unique value") with { Code = GainsCode };
}
