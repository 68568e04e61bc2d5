using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Logs the end of the tickets for which no caller has waited for ten seconds, because a caller that is killed cannot say so.
/// It counts only the seconds in which this leader serves, so an election, a lost quorum or a pause costs no caller its ticket.
/// </summary>
internal sealed class TicketLapseJob(Replica replica, AppliedRing applier, Proposer proposer, Responder responder, Leadership leadership)
    : TermJob<TicketLapseJob.Term>(replica, applier, proposer)
{
    private const int LookEveryMs = 1_000;
    private const int LapseAfterLooks = 10;

    private readonly bool _canLapse = applier.Contract.Methods.Any(method => method.TicketLapses);

    /// <summary>A new leader needs one turn to find the tickets that it has inherited.</summary>
    public override bool IsBusy => _canLapse && Replica.IsLeader && !AppliedRing.IsClosed && AppliedRing.Tables.Level >= FeatureLevels.LapsedTickets
        && Current is not { IdleLooks.Count: 0 };

    /// <summary>A ticket has opened, or a caller has come to wait for it.</summary>
    public void Renew(CommandId commandId) => Current?.IdleLooks[commandId] = 0;

    protected override Term BeginTerm()
    {
        var term = new Term();
        foreach (Session session in AppliedRing.Sessions.Sorted())
        {
            foreach ((ulong sequence, StoredResult result) in session.Open)
            {
                if (result.TicketMethod is not null)
                {
                    term.IdleLooks[new CommandId(session.Id.Start, session.Id.Nonce, sequence)] = 0;
                }
            }
        }

        return term;
    }

    protected override void EndTerm(Term term, GroupOutputs outputs)
    {
    }

    protected override bool Advance(Term term, in Moment now, GroupOutputs outputs)
    {
        if (term.IdleLooks.Count == 0 || now.MonotonicMs < term.NextLookMs)
        {
            return false;
        }

        term.NextLookMs = now.MonotonicMs + LookEveryMs;
        List<LapseTicket> lapsed = [];
        OrderedDictionary<CommandId, int> open = [];
        foreach ((CommandId commandId, int looks) in term.IdleLooks)
        {
            if (FindLapsing(commandId) is not { } ticket)
            {
                continue;
            }

            open[commandId] = responder.IsAwaited(commandId) || !leadership.CanServe ? 0 : looks + 1;
            if (open[commandId] > LapseAfterLooks)
            {
                lapsed.Add(new LapseTicket(ticket.Slot, commandId));
            }
        }

        term.IdleLooks = open;
        return lapsed.Count > 0 && Log(lapsed, now, outputs);
    }

    /// <summary>Null if the ticket is closed, or must stay open: its command says so, or its call has an idempotency key.</summary>
    private StoredResult? FindLapsing(CommandId commandId)
    {
        StoredResult? ticket = AppliedRing.Sessions.Find(commandId)?.Find(commandId.Sequence);
        bool lapses = ticket?.TicketMethod is { } method && AppliedRing.Contract.Find(method) is { TicketLapses: true };
        return lapses && AppliedRing.Sessions.Idempotency.FindUnfinished(commandId) is null ? ticket : null;
    }

    internal sealed class Term
    {
        /// <summary>For each open ticket, how many looks in a row have found no caller.</summary>
        public OrderedDictionary<CommandId, int> IdleLooks { get; set; } = [];

        public long NextLookMs { get; set; }
    }
}
