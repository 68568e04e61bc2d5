using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>From the group's leader: no caller waits for a ticket any more. The rejection stays, so that a late retry does not run again.</summary>
/// <param name="Slot">The slot of the command that has deferred its reply.</param>
/// <param name="CommandId">That command.</param>
internal sealed record LapseTicket(long Slot, CommandId CommandId) : SystemCommand(SystemCommandKind.LapseTicket)
{
    public const string Code = "ticket-lapsed";

    private const string Reason = "The command was applied, and deferred its reply. Its ticket has lapsed, because no caller waited for ten seconds. "
        + "To wait again, make a new call.";

    public static LapseTicket? TryRead(ref WireReader reader) =>
        reader.Byte() == (byte)SystemCommandKind.LapseTicket ? new(reader.Int64(), TransactionCodec.ReadCommandId(ref reader)) : null;

    public override StoredResult Execute(in LogEntry entry, in SystemContext context) => throw new GroupHaltedException(
        context.At.Slot, "a command holds a leader's entry. Start this node with the build that the other members run.");

    public override bool Apply(in SystemContext context)
    {
        RecordTable table = context.AppliedRing.Tables;
        if (context.AppliedRing.IsClosed || !table.Sessions.IsOpenTicket(Slot, CommandId))
        {
            return false;
        }

        Invariant.Require(table.Level >= FeatureLevels.LapsedTickets, $"a ticket lapses at level {table.Level}");
        var rejection = StoredResult.Rejected(new(Slot), Code, Reason);
        table.Sessions.Complete(CommandId, rejection);
        StoredResult kept = table.Sessions.Find(CommandId)?.Find(CommandId.Sequence) ?? rejection;
        context.Applied.Add(new AppliedCommand(CommandId, Admission.Known, kept) { Group = table.Ring?.Group ?? 0 });
        return true;
    }

    protected override void Write(WireWriter writer)
    {
        writer.Int64(Slot);
        writer.Int64(CommandId.SessionStart);
        writer.UInt64(CommandId.SessionNonce);
        writer.UInt64(CommandId.Sequence);
    }
}
