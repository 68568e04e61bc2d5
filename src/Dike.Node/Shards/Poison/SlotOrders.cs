using Dike.Node.Groups;
using Dike.Node.Groups.Poison;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>
/// What operators want of single slots: to be told what they hold, to have them skipped or tried again; and of a group that stands still, to have it go on with a log that ends at a slot. A skip is
/// answered when it is decided, an order to go on when the group has a leader; until then it waits. Each order may come again and again. Owned by the
/// shard.
/// </summary>
internal sealed class SlotOrders(string node, GroupTable groups)
{
    /// <summary>More at once are refused: each waits for a decision.</summary>
    private const int MaxOpen = 256;

    private readonly List<OpenOrder> _open = [];

    public void Begin(IAnswerSink sink, OrderSlot order, in Moment now)
    {
        if (groups.Find(order.Group) is not { IsHalted: false } host)
        {
            sink.Answer(new SlotOrdered(order.Correlation, CallStatus.UnknownGroup, "", $"Node '{node}' runs no replica of group {order.Group}."));
            return;
        }

        if (order.Action is SlotAction.Assess or SlotAction.GoOn)
        {
            GoOn(sink, order, host, now);
            return;
        }

        SlotView view = host.Core.Log.Orders.See(new Slot(order.Slot));
        SlotOrdered? answer = order.Action switch
        {
            SlotAction.Retry => Retry(order, host, now),
            SlotAction.Skip => Skip(sink, order, host, view, now),
            _ => Elsewhere(order, host, view) ?? Refused(order, view.Obstacle) ?? Done(order, view.IsSkipped ? $"{view.Holds}, skipped" : view.Holds),
        };
        if (answer is not null)
        {
            sink.Answer(answer);
        }
    }

    /// <summary>Answers what is decided by now, or can be decided only elsewhere, and forgets who has given up waiting.</summary>
    public void EndTurn(long nowMs)
    {
        for (int index = _open.Count - 1; index >= 0; index--)
        {
            OpenOrder open = _open[index];
            SlotOrdered? answer = Look(open.Order);
            if (answer is not null)
            {
                open.Sink.Answer(answer);
            }

            if (answer is not null || nowMs >= open.DeadlineMs)
            {
                _open.RemoveAt(index);
            }
        }
    }

    public void Abandon(object owner) => _open.RemoveAll(open => ReferenceEquals(open.Sink, owner));

    private static SlotOrdered Done(OrderSlot order, string message) => new(order.Correlation, CallStatus.Done, "", message);

    private static SlotOrdered? Refused(OrderSlot order, string? obstacle) =>
        obstacle is null ? null : new SlotOrdered(order.Correlation, CallStatus.Rejected, "cannot-skip", obstacle);

    private static SlotOrdered? Elsewhere(OrderSlot order, string? obstacle) => obstacle is null ? null : new SlotOrdered(order.Correlation, CallStatus.NoQuorum, "", obstacle);

    /// <summary>A skip is the leader's business. If there is none, that of a replica that does not apply the slot: it stands for election to have it skipped.</summary>
    private static SlotOrdered? Elsewhere(OrderSlot order, GroupHost host, in SlotView view) => host.Core switch
    {
        { IsLeader: true } => null,
        { Log.Leadership.LeaderNode: { } leader } => new SlotOrdered(order.Correlation, CallStatus.NotLeader, "", leader),
        _ when view.IsQuarantined || view.IsSkipped || view.IsApplied => null,
        _ => new SlotOrdered(order.Correlation, CallStatus.NoQuorum, "", "knows no leader, and has not got the slot in quarantine"),
    };

    private SlotOrdered? Look(OrderSlot order)
    {
        if (groups.Find(order.Group) is not { IsBusy: false } host)
        {
            return null;
        }

        if (host.IsHalted)
        {
            return new SlotOrdered(order.Correlation, CallStatus.Rejected, "halted", $"The replica on node '{node}' has halted: {host.HaltedBy!.Message}");
        }

        if (order.Action == SlotAction.GoOn)
        {
            GroupMembers members = host.Core.Log.Members;
            return host.Core.Log.Leadership.LeaderNode is { } leader && !members.IsChanging
                ? Done(order, $"The group goes on, led by node '{leader}', in configuration {members.Configuration}.")
                : null;
        }

        SlotView view = host.Core.Log.Orders.See(new Slot(order.Slot));
        if (view.IsSkipped)
        {
            return Done(order, view.Holds);
        }

        return Refused(order, view.Refusal) ?? Elsewhere(order, host, view) ?? Elsewhere(order, view.IsPolled ? null : "was not elected in time");
    }

    private SlotOrdered? Skip(IAnswerSink sink, OrderSlot order, GroupHost host, in SlotView view, in Moment now)
    {
        if (view.IsSkipped)
        {
            return Done(order, view.Holds);
        }

        if (view.IsApplied)
        {
            return Refused(order, view.Obstacle ?? SkipPoll.AppliedText(new Slot(order.Slot), node));
        }

        return Elsewhere(order, host, view) ?? Refused(order, view.Obstacle) ?? Overloaded(order)
            ?? Refused(order, Begin(sink, order, host, static (orders, slot, outputs) => orders.Skip(slot, outputs), now));
    }

    /// <summary>
    /// Says what a group would lose if it went on without the members that are missing, or has it do so. Where replicas wait for their syncs none has forgotten anything, and none that is missing is
    /// waited for. Another replica may have another log, and be the one that the order is for.
    /// </summary>
    private void GoOn(IAnswerSink sink, OrderSlot order, GroupHost host, in Moment now)
    {
        Standstill view = host.Core.Log.Orders.SeeStandstill();
        string? obstacle = host.Records.Durability == Durability.Synced && !host.Core.Log.Replica.Checkpoint(0).State.IsInDoubt
            ? "The group waits for its syncs (durability Synced), so a majority of its members is enough, and nothing is to be given up."
            : view.Obstacle;
        SlotOrdered? answer = obstacle is not null ? new SlotOrdered(order.Correlation, CallStatus.Rejected, "cannot-go-on", obstacle)
            : order.Action == SlotAction.Assess ? Done(order, LossOf(host, view))
            : Overloaded(order) ?? Elsewhere(order, Begin(sink, order, host, static (orders, last, outputs) => orders.GoOn(last, outputs), now));
        if (answer is not null)
        {
            sink.Answer(answer);
        }
    }

    private string LossOf(GroupHost host, Standstill view) =>
        $"The replica on node '{node}' holds slots through {view.Last}, those through {view.Decided} are known to be decided. Missing: {string.Join(", ", view.Missing)}. "
        + "What only they hold would be lost, answered commands included, and a transaction may stay applied only in part. "
        + "If they are gone for good: "
        + $"'dike go-on --unsafe --node {host.Description.Address} {host.Description.Group} {view.Last}'.";

    /// <summary>Gives an order that is answered later, if the group takes it.</summary>
    /// <returns>Why it does not, or null.</returns>
    private string? Begin(IAnswerSink sink, OrderSlot order, GroupHost host, Func<GroupOrders, Slot, GroupOutputs, string?> give, in Moment now)
    {
        string? refusal = null;
        host.Step((core, slot, moment, outputs) => refusal = core.Log.Obey(give, slot, moment, outputs), new Slot(order.Slot), now);
        if (refusal is null)
        {
            _open.Add(new OpenOrder(sink, order, now.MonotonicMs + order.TimeoutMs));
        }

        return refusal;
    }

    private SlotOrdered? Overloaded(OrderSlot order) =>
        _open.Count < MaxOpen ? null : new SlotOrdered(order.Correlation, CallStatus.Overloaded, "", $"{MaxOpen} orders are being carried out already.");

    private SlotOrdered Retry(OrderSlot order, GroupHost host, in Moment now)
    {
        string? refusal = null;
        host.Step((core, slot, moment, outputs) =>
            refusal = core.Log.Obey(static (orders, at, does) => orders.Retry(at, does), slot, moment, outputs), new Slot(order.Slot), now);
        return Elsewhere(order, refusal) ?? Done(order, node);
    }

    /// <summary>An order that is not carried out yet.</summary>
    private sealed record OpenOrder(IAnswerSink Sink, OrderSlot Order, long DeadlineMs);
}
