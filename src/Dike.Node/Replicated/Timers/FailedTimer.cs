using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>A scheduled command that has changed nothing: nobody waits for its answer, so the node's log has to tell.</summary>
/// <param name="Command">The name of the command.</param>
/// <param name="Key">Its key.</param>
/// <param name="Slot">The slot at which it ran.</param>
/// <param name="Reason">What the handler threw, or why it rejected.</param>
internal sealed record FailedTimer(string Command, string Key, Slot Slot, string Reason);
