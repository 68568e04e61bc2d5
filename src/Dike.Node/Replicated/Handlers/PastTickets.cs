namespace Dike.Node.Replicated;

/// <summary>The tickets as a command that runs again found them the first time.</summary>
internal sealed class PastTickets(CommandFindings? findings, TicketDesk present) : TicketDesk
{
    public override bool IsOpen(long slot, CommandId commandId) => findings is not null && findings.OpenTickets.Contains((slot, commandId));

    /// <summary>Nobody gets the bytes, but the handler may have seen that they cannot be made.</summary>
    public override byte[] Encode<T>(T value, int level) => present.Encode(value, level);
}
