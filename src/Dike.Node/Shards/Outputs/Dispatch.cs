using Dike.Node.Diagnostics;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>Brings what the steps of the groups came to on its way: messages to the members, answers to the callers, errands. Owned by the shard.</summary>
internal sealed class Dispatch(
    string node, List<PeerOutbox> outboxes, RecentEntries recent, Errands errands, Comparisons comparisons, int maxResultFrameBytes)
{
    public static void Answer(CallTicket ticket, CallResult result) => ((IAnswerSink)ticket.Owner).Answer(result);

    /// <summary>For a result that may be an overload.</summary>
    public static void AnswerAndCount(string node, CallTicket ticket, CallResult result)
    {
        if (result.Status == CallStatus.Overloaded)
        {
            NodeMetrics.Overloads.Add(1, NodeMetrics.Node(node));
        }

        Answer(ticket, result);
    }

    /// <summary>What the groups wanted is done, and forgotten: their records are with the journal already.</summary>
    public void Run(List<GroupHost> groups)
    {
        foreach (GroupHost host in groups)
        {
            host.ReleaseSends(outboxes, recent);
            host.SendNow(outboxes, recent);
            if (host is { IsHalted: false, Core.Log.OutputGate: { } gate })
            {
                gate.Filter(host.Outputs);
            }

            foreach ((CallTicket ticket, CallResult result) in host.Outputs.Answers)
            {
                AnswerAndCount(node, ticket, result.Within(maxResultFrameBytes - FrameHeader.Size));
                ticket.Budget?.TurnAnswerBytes = 0;
            }

            errands.Run(host);
            foreach (StateCheckResult check in host.Outputs.StateChecks)
            {
                comparisons.Hashed(host, check);
            }

            host.Outputs.Clear();
        }

        foreach (PeerOutbox outbox in outboxes)
        {
            outbox.Flush();
        }
    }
}
