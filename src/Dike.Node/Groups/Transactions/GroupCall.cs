using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups.Transactions;

/// <summary>What the leader of one group has to say to another group. The node sends it as a client would, and tells the first what has come of it, whatever that is.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Part">The place of that group among the <see cref="PreparedTransaction.Others"/>; 0 for a question to the coordinator.</param>
/// <param name="To">The other group.</param>
/// <param name="Message">What is said.</param>
internal sealed record GroupCall(TransactionId Id, int Part, GroupAddress To, TransactionMessage Message)
{
    public MethodContract Method => Message is AskCoordinator ? TransactionPart.Question : TransactionPart.Command;
}
