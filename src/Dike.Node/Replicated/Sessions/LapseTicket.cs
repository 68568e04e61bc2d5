using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>From the group's leader: no caller waits for a ticket any more. The rejection stays, so that a late retry does not run again.</summary>
/// <param name="Slot">The slot of the command that has deferred its reply.</param>
/// <param name="CommandId">That command.</param>
internal sealed record LapseTicket(long Slot, CommandId CommandId) : SystemCommand(SystemCommandKind.LapseTicket)
{
    public const string Code = "ticket-lapsed";

    public const string Reason = "The command was applied, and deferred its reply. Its ticket has lapsed, because no caller waited for ten seconds. "
        + "To wait again, make a new call.";

    public static LapseTicket? TryRead(ref WireReader reader) =>
        reader.Byte() == (byte)SystemCommandKind.LapseTicket ? new(reader.Int64(), ResultCodec.ReadCommandId(ref reader)) : null;

    protected override void Write(WireWriter writer)
    {
        writer.Int64(Slot);
        ResultCodec.WriteCommandId(writer, CommandId);
    }
}
