using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Shards;
using Dike.Node.Shards.Backup;
using Dike.Node.Shards.Scaling;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>Takes the frames of clients to where they are answered: calls, comparisons, orders and questions for the status to the shard, routes at once, rings to the directory's group.</summary>
internal sealed class Router(string node, ShardQueue queue, RingRequests rings, Func<RoutingTable> routes, Func<NodeNotices> notices)
{
    /// <exception cref="InvalidFrameException">Clients do not send this frame.</exception>
    public void OnFrame(IAnswerSink sink, Frame frame)
    {
        switch (frame)
        {
            case Call call:
                OnCall(sink, call);
                break;
            case CancelPoll cancel:
                OnCancel(sink, cancel.Correlation);
                break;
            case CancelCall cancel:
                OnCancel(sink, cancel);
                break;
            case GetRoutes ask:
                sink.Answer(new Routes(ask.Correlation, routes()));
                break;
            case CreateRing create:
                rings.Begin(sink, create);
                break;
            case CompareReplicas compare:
                queue.Post(new ComparisonAsked(sink, compare));
                break;
            case OrderSlot order:
                queue.Post(new SlotOrderAsked(sink, order));
                break;
            case ClusterOrder order:
                queue.Post(new ClusterOrderReceived(sink, order));
                break;
            case GetStatus status:
                queue.Post(new StatusAsked(sink, status, notices()));
                break;
            case BackupCall step:
                queue.Post(new BackupRequest(sink, step));
                break;
            case ReadEvidence read:
                queue.Post(new EvidenceAsked(sink, read));
                break;
            case ListTransactions list:
                queue.Post(new TransactionsAsked(sink, list));
                break;
            case GetActivity ask:
                queue.Post(new ActivityAsked(sink, ask));
                break;
            case ListOutbox list:
                queue.Post(new OutboxAsked(sink, list));
                break;
            default:
                throw new InvalidFrameException($"a {frame.Kind} frame does not belong on a client's connection");
        }
    }

    private void OnCall(IAnswerSink sink, Call call)
    {
        NodeMetrics.Calls.Add(1, NodeMetrics.Node(node));
        CallTicket? admitted = call.Poll is null
            ? new CallTicket(sink, call.Correlation) { Budget = sink.Budget }
            : queue.Polls.Admit(node, sink, call);
        if (admitted is { } ticket && queue.PostCall(new CallReceived(ticket, call)) is { } limit)
        {
            Answers.SendAndCount(node, ticket, Answer.Overloaded(ticket, limit) with { Status = ShardQueue.StatusOf(limit) });
        }
    }

    private void OnCancel(IAnswerSink sink, CancelCall cancel)
    {
        queue.PostQuietly(new CallCanceled(cancel.Group, new CallTicket(sink, cancel.Correlation) { Budget = sink.Budget }));

        // The call may get no other answer, and only an answer frees what the connection keeps to convert it.
        sink.Answer(new CallResult(cancel.Correlation, CallStatus.Expired, Outcome.Unknown, 0, "", "", default));
    }

    private void OnCancel(IAnswerSink sink, long correlation)
    {
        if (queue.Polls.Cancel(sink, correlation) is { } canceled)
        {
            queue.PostQuietly(canceled);
        }

        sink.Answer(new CallResult(correlation, CallStatus.Expired, Outcome.NotApplied, 0, "", "", default));
    }
}
