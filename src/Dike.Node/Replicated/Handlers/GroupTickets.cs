using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The open tickets of a group as its commands see them: they live in the sessions of those who wait, replicated, so every replica says the same.</summary>
/// <param name="sessions">The sessions.</param>
/// <param name="contract">The machine's contract.</param>
/// <param name="findings">Where the command that runs notes what it learns here, or null.</param>
#pragma warning disable CA1001 // As for HandlerInvoker: the scratch lives as long as the group.
internal sealed class GroupTickets(SessionTable sessions, MachineContract contract, Func<CommandFindings?> findings) : TicketDesk
#pragma warning restore CA1001
{
    private readonly MachineCallScratch _scratch = new();

    /// <summary>Who was answered by earlier commands of the transaction that runs, though the sessions do not show it yet.</summary>
    public HashSet<CommandId> Promised { get; } = [];

    public override bool IsOpen(long slot, CommandId commandId)
    {
        bool isOpen = sessions.IsOpenTicket(slot, commandId) && !Promised.Contains(commandId);
        if (isOpen)
        {
            findings()?.OpenTickets.Add((slot, commandId));
        }

        return isOpen;
    }

    /// <summary>A ticket from a backup, or from before results had owners, passes for the key's own.</summary>
    public override bool IsOfOtherKey(long slot, CommandId commandId, CommandContext context)
    {
        if (context.Level < FeatureLevels.OwnTickets || contract.Scope != StateScope.Key || !sessions.IsOpenTicket(slot, commandId))
        {
            return false;
        }

        StoredResult? ticket = sessions.FindTicket(slot, commandId);
        Invariant.Require(ticket is { Status: CallStatus.Deferred } && ticket.Slot == slot, $"the open ticket of {commandId} at slot {slot}");
        return ticket.Owner > KeyTag.None && ticket.Owner != KeyTag.Of(context.Ring!, context.Key);
    }

    public override void RanOutOfTimers(int allowed) => findings()?.TimersLeft = allowed;

    public override byte[] Encode<T>(T value, int level)
    {
        if (level >= FeatureLevels.NestedWrites)
        {
            return EncodedArguments.Of(value, contract.FindEncoder<T>());
        }

        // In older logs, a lazy sequence that answers another ticket overwrites this value.
        _scratch.Begin();
        _scratch.Encode(value, contract.FindEncoder<T>());
        return _scratch.Result.ToArray();
    }
}
