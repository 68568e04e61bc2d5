using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups.Transactions;

/// <summary>A message of two-phase commit.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Part">The other group's place among the <see cref="PreparedTransaction.Others"/>; 0 for a question to the coordinator.</param>
/// <param name="To">The other group.</param>
/// <param name="Message">What is said.</param>
internal sealed record TransactionCall(TransactionId Id, int Part, GroupAddress To, TransactionMessage Message) : GroupCall(To)
{
    /// <summary>The code of a failed call whose ring has been deleted.</summary>
    public const string GoneCode = "gone";

    /// <inheritdoc cref="PreparedTransaction.LastAgent"/>
    public Delegation? LastAgent { get; init; }

    /// <summary>The text of <see cref="PreparedTransaction.Layout"/>, in which a Prepare has its commands and wants their values.</summary>
    public string Layout { get; init; } = "";

    /// <summary>
    /// If not 0, the call is direct: it goes once over the link to the other leader's node, without a session, and ends within this time.
    /// </summary>
    public int DirectTimeoutMs { get; init; }

    /// <summary>Null unless the call claims an idempotency key. It then goes to that key's partition, and must be direct.</summary>
    public CallExtras? Claim { get; init; }

    public override CommandId Origin => (Message as PreparePart)?.CommandId ?? CommandId.None;

    public override ReadOnlyMemory<byte> Encode() => Message.Encode();
}
