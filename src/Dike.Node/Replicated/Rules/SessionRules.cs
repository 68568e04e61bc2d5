using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What system commands do to a <see cref="SessionTable"/>.</summary>
internal static class SessionRules
{
    public static void Release(ReleaseResults command, RecordTable tables)
    {
        Invariant.Require(tables.Level >= command.Level, $"a release at level {tables.Level}");
        foreach (SessionRelease release in command.Releases)
        {
            tables.Sessions.Release(release);
        }
    }

    /// <returns>False if the ticket is not open.</returns>
    public static bool Lapse(LapseTicket ticket, RecordTable table, List<AppliedCommand> applied)
    {
        (long slot, CommandId id) = ticket;
        if (table.IsClosed || !table.Sessions.IsOpenTicket(slot, id))
        {
            return false;
        }

        Invariant.Require(table.Level >= FeatureLevels.LapsedTickets, $"a ticket lapses at level {table.Level}");
        var rejection = StoredResult.Rejected(new(slot), LapseTicket.Code, LapseTicket.Reason);
        table.Sessions.Complete(id, rejection);
        StoredResult kept = table.Sessions.Find(id)?.Find(id.Sequence) ?? rejection;
        applied.Add(new AppliedCommand(id, Admission.Known, kept) { Group = table.Ring?.Group ?? 0 });
        return true;
    }
}
