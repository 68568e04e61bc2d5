using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>Sends the outputs of the groups: messages to peers, answers to callers, and the rest to the <see cref="OutputRunner"/>.</summary>
internal sealed class Dispatch(
    string node, List<PeerOutbox> outboxes, RecentEntries recent, OutputRunner runner, Comparisons comparisons, int maxResultFrameBytes)
{
    /// <summary>What the groups wanted is done, and forgotten: their records are with the journal already.</summary>
    public void Run(List<GroupHost> groups)
    {
        foreach (GroupHost host in groups)
        {
            runner.NoteFinished(host);
            SendMessages(host);
            if (host is { IsHalted: false, Core.Log.OutputGate: { } gate })
            {
                gate.Filter(host.Outputs);
            }

            foreach ((CallTicket ticket, CallResult result) in host.Outputs.Answers)
            {
                Answers.SendAndCount(node, ticket, result.Within(maxResultFrameBytes - FrameHeader.Size));
                ticket.Budget?.TurnAnswerBytes = 0;
            }

            runner.Run(host);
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

    private void SendMessages(GroupHost host)
    {
        host.HoldSends();
        while (host.TryReleaseSend(out SendAfterSync synced))
        {
            Send(host, synced.To, synced.Message);
        }

        foreach (Send send in host.Outputs.Paxos.SendsNow)
        {
            Send(host, send.To, send.Message);
        }

        foreach ((ReplicaId to, GroupMessage message) in host.Outputs.GroupSends)
        {
            Send(host, to, null, message);
        }

        foreach (PeerEnvelope answer in host.AnswersForOthers)
        {
            Send(host, answer);
        }

        host.AnswersForOthers.Clear();
    }

    private void Send(GroupHost host, ReplicaId to, PeerMessage? message, GroupMessage? own = null)
    {
        ReplicaId here = host.Core.Log.Members.Here.Id;
        Invariant.Require(to != here, $"{message?.Kind}{own?.Kind} to this replica itself");
        Send(host, new PeerEnvelope(host.Description.Group, here, to, message, own));
    }

    private void Send(GroupHost host, in PeerEnvelope envelope)
    {
        if (host.PlaceOf(envelope.To) is >= 0 and int place)
        {
            recent.Send(host.Core.Log.Stored, outboxes[place], envelope);
        }
    }
}
