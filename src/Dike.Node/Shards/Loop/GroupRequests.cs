using Dike.Node.Groups;
using Dike.Node.Shards.Backup;
using Dike.Node.Shards.Scaling;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>The requests that need a group's core, and their answers when the core is out of reach.</summary>
internal static class GroupRequests
{
    /// <summary>The group of an admin request, or null for any other input.</summary>
    public static int? GroupOf(ShardInput input) => input switch
    {
        SlotOrderAsked asked => asked.Order.Group,
        TransactionsAsked asked => asked.Question.Group,
        OutboxAsked asked => asked.Question.Group,
        EvidenceAsked asked => asked.Question.Group,
        ComparisonAsked asked => asked.Request.Group,
        StateCheckAsked asked => asked.Question.Group,
        ClusterOrderReceived { Order.IsForReplica: true } asked => asked.Order.Number,
        BackupRequest { Call.Action: not (BackupAction.Describe or BackupAction.Read or BackupAction.Release) } asked => asked.Call.Group,
        _ => null,
    };

    /// <summary>Sends the caller to the leader if one is known. A peer gets no answer: it repeats what is lost.</summary>
    public static void Refuse(ShardInput request, string? leader, string reason)
    {
        CallStatus status = leader is null ? CallStatus.NoQuorum : CallStatus.NotLeader;
        switch (request)
        {
            case CallReceived call:
                Refer(call.Ticket);
                break;
            case TransactionsAsked asked:
                Refer(new CallTicket(asked.Sink, asked.Question.Correlation));
                break;
            case OutboxAsked asked:
                Refer(asked.Ticket);
                break;
            case BackupRequest asked:
                Refer(new CallTicket(asked.Client, asked.Call.Correlation));
                break;
            case SlotOrderAsked asked:
                asked.Sink.Answer(new SlotOrdered(asked.Order.Correlation, status, "", leader ?? reason));
                break;
            case EvidenceAsked asked:
                asked.Send(default);
                break;
            case ComparisonAsked asked:
                asked.Sink.Answer(new ReplicasCompared(asked.Request.Correlation, status, leader ?? reason, []));
                break;
            case ClusterOrderReceived asked:
                asked.Sink.Answer(Answer.NoQuorum(asked.Ticket, reason));
                break;
        }

        void Refer(CallTicket ticket) => Answers.Send(ticket, leader is null ? Answer.NoQuorum(ticket, reason) : Answer.NotLeader(ticket, leader));
    }
}
