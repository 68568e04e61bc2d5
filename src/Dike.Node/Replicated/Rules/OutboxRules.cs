using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What log entries do to an <see cref="OutboxTable"/>. Those of leaders may be decided twice or late, and then change nothing.</summary>
internal static class OutboxRules
{
    /// <returns>How many items it concerned.</returns>
    public static int Apply(OutboxCommand message, RecordTable tables, in ApplyContext at)
    {
        OutboxTable table = tables.Outbox;
        switch (message)
        {
            case Delivery { HasMessages: true } delivery:
                return ReceiveMessages(delivery, tables, at.Slot);
            case Delivery delivery:
                return delivery.Letters.Count(letter => ReceiveResult(letter, delivery.Outbox, table));
            case Acknowledge done:
                return done.Sequences.Count(sequence => table.Remove(sequence) is not null);
            case GiveUp end when table.Remove(end.Sequence) is { } effect:
                table.AddDeadLetter(effect, end.Reason);
                return 1;
            case OrderMessage given:
                return Obey(given.Order, tables);
            case WithdrawCall withdrawal:
                return WithdrawalRules.Apply(withdrawal, tables) ? 1 : 0;
            case TimeOutRequests:
                return AskerRules.TimeOut(tables, at.LogTime);
            default:
                return 0;
        }
    }

    /// <summary>Drops effects, waits and results that have yet to run. A result that is a dead letter stays, as proof of what has happened.</summary>
    public static void CancelEffects(OutboxItem request, OutboxTable table, StateScope scope)
    {
        bool isAll = request.EffectId == Guid.Empty;
        OutboxItem[] found = Array.FindAll(table.OwnedBy(request.Key), Matches);
        if (found.Length == 0 && !isAll && scope == StateScope.Partition)
        {
            // The state that has the id is shared, so another key may have started the effect.
            found = [.. table.Effects.All.Concat(table.Waits.All).Concat(table.Inbox.All).Concat(table.DeadLetters.All).Where(Matches).Take(1)];
        }

        foreach (OutboxItem item in found)
        {
            table.Drop(item);
            table.Cancelled?.Add(item.Sequence);
        }

        bool Matches(OutboxItem item) => IsCancelledBy(request, item);
    }

    public static bool IsCancelledBy(OutboxItem request, OutboxItem item) =>
        item is { Kind: WorkKind.Effect or WorkKind.Wait } or { Kind: WorkKind.Result, Failure: null }
        && (request.EffectId == Guid.Empty || item.EffectId == request.EffectId);

    /// <summary>Marks an effect, so that no leader begins another attempt. A dead letter is marked too, or its retry would begin one.</summary>
    public static void StopEffect(OutboxItem request, OutboxTable table, StateScope scope)
    {
        Invariant.Require(request.Stop != EffectStop.None, $"the stop of effect {request.EffectId} stops nothing");
        OutboxItem[] found = Array.FindAll(table.OwnedBy(request.Key), Matches);
        if (found.Length == 0 && scope == StateScope.Partition)
        {
            found = [.. table.Effects.All.Concat(table.DeadLetters.All).Where(Matches).Take(1)];
        }

        if (found.Length == 0)
        {
            // From level 8, a workflow also stops its requests and the starts of its children.
            found = [.. table.Messages.OfKey(request.Key).Where(message => message.EffectId == request.EffectId)];
        }

        foreach (OutboxItem effect in found.Where(one => one.Stop < request.Stop))
        {
            table.ListOf(effect).Replace(effect with { Stop = request.Stop });
            table.Stopped?.Add(effect.Sequence);
        }

        bool Matches(OutboxItem item) => item.Kind == WorkKind.Effect && item.EffectId == request.EffectId;
    }

    private static int ReceiveMessages(Delivery delivery, RecordTable tables, Slot slot)
    {
        OutboxTable table = tables.Outbox;
        (long mark, int count) = (table.Head.Marks.GetValueOrDefault(delivery.Outbox), 0);
        foreach (Letter letter in delivery.Letters)
        {
            (long sequence, string sender, TransactionStep step, MessageChain? chain) = letter;
            if (sequence > mark)
            {
                (mark, count) = (sequence, count + 1);
                if (letter.Ask is { IsReply: true })
                {
                    AskerRules.Receive(letter, delivery.Outbox, tables);
                    continue;
                }

                table.Append(new OutboxItem(WorkKind.Received, step.Key, step.Method, step.Arguments)
                {
                    PeerRing = delivery.Ring,
                    PeerKey = sender,
                    Source = (delivery.Outbox, sequence),
                    Chain = chain,
                    Ask = letter.Ask,
                    IdOrigin = letter.Origin,
                });
            }
        }

        if (count > 0)
        {
            table.Head.Marks[delivery.Outbox] = mark;
            table.LastReceived = slot.Value;
        }

        return count;
    }

    /// <summary>The first result replaces its effect. Those of overlapping attempts find none.</summary>
    private static bool ReceiveResult(Letter letter, ulong outbox, OutboxTable table)
    {
        // After a replay by other code, the sequence may be that of another effect.
        if (table.Effects.Find(letter.Sequence) is not { } effect || letter.Sender != $"{effect.EffectId:N}")
        {
            return false;
        }

        table.Remove(letter.Sequence);
        table.Append(effect with
        {
            Kind = WorkKind.Result,
            Method = letter.Step.Method,
            Arguments = letter.Step.Arguments,
            Source = (outbox, letter.Sequence),
            Stop = EffectStop.None,
            Control = null,
        });
        return true;
    }

    private static int Obey(OutboxOrder order, RecordTable tables)
    {
        OutboxTable table = tables.Outbox;
        if (order.Action == OutboxAction.StopLoops)
        {
            table.Head.LoopsStoppedAt = table.LogTime;
            table.LastLoop = null;
            return table.Messages.All.Count(message => message.Chain is { HasLooped: true });
        }

        table.Orders = (table.Orders.All + 1, table.Orders.Retries);
        if (order.Action is OutboxAction.Pause or OutboxAction.Resume)
        {
            table.Head.IsPaused = order.Action == OutboxAction.Pause;
            return table.Effects.Count;
        }

        OutboxItem[] pending = [.. Select(table.Messages, OutboxLists.Messages), .. Select(table.Effects, OutboxLists.Effects)];
        OutboxItem[] dead = [.. Select(table.DeadLetters, OutboxLists.DeadLetters)];
        if (order.Action == OutboxAction.Discard)
        {
            pending = [.. pending, .. Select(table.Waits, OutboxLists.Messages)];
            Array.ForEach(pending, item => TellAsker(item, tables));
            WorkflowDiscards.Tell([.. pending, .. dead], tables);
        }

        Array.ForEach(order.Action == OutboxAction.Discard ? [.. pending, .. dead] : dead, item => table.Remove(item.Sequence));
        if (order.Action == OutboxAction.Retry)
        {
            Array.ForEach(dead, item => table.Append(Retried(item, tables)));
            table.Orders = (table.Orders.All, table.Orders.Retries + Math.Sign(pending.Length));
        }

        return pending.Length + dead.Length;

        IEnumerable<OutboxItem> Select(ItemList list, OutboxLists flag) => (order.Lists.HasFlag(flag) ? list.All : [])
            .Where(item => (order.Sequence == 0 || item.Sequence == order.Sequence) && (order.Ring.Length == 0 || item.PeerRing == order.Ring));
    }

    /// <summary>A timer that failed before its level, or comes from a backup, has no due time. The time of its failure is the closest.</summary>
    public static OutboxItem Retried(OutboxItem dead, RecordTable tables)
    {
        bool keepsDue = dead.Kind == WorkKind.FailedTimer && tables.Level >= FeatureLevels.CarriedTimes;

        // An operator's retry gives an effect all its attempts again.
        EffectControl? control = dead.Control is null ? null : dead.Control with { Attempts = 0 };
        long? due = keepsDue ? dead.TimerDue ?? dead.Since : null;
        return dead with { Failure = null, Chain = null, Control = control, TimerDue = due, Refusals = null };
    }

    private static void TellAsker(OutboxItem discarded, RecordTable tables)
    {
        if (discarded.Ask is { IsReply: true })
        {
            ReplierRules.DiscardValue(discarded, tables.Outbox);
        }
        else if (discarded.Ask is { } request)
        {
            AskerRules.Discard(request.Id, tables);
        }
    }
}
