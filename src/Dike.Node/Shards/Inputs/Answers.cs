using Dike.Node.Diagnostics;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>Sends the result of a call to the <see cref="IAnswerSink"/> that owns its ticket.</summary>
internal static class Answers
{
    public static void Send(CallTicket ticket, CallResult result) => ((IAnswerSink)ticket.Owner).Answer(result);

    /// <summary>For a result that may be an overload.</summary>
    public static void SendAndCount(string node, CallTicket ticket, CallResult result)
    {
        if (result.Status == CallStatus.Overloaded)
        {
            NodeMetrics.Overloads.Add(1, NodeMetrics.Node(node));
        }

        Send(ticket, result);
    }
}
