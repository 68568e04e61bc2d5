using System.Diagnostics;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Hands each <see cref="SystemCommand"/> its tables, but for those of transactions, which run handlers.</summary>
internal static class SystemRules
{
    /// <summary>Applies a call, and returns what its caller gets.</summary>
    /// <exception cref="GroupHaltedException">No call of this build holds such a command.</exception>
    public static StoredResult Execute(SystemCommand command, RecordTable tables, string ring, in ApplyContext at)
    {
        switch (command)
        {
            case OutboxCommand outbox:
                int count = OutboxRules.Apply(outbox, tables, at);
                return StoredResult.Done(at.Slot, outbox is OrderMessage ? EncodeCount(count) : default);
            case ReleaseResults release:
                SessionRules.Release(release, tables);
                return StoredResult.Done(at.Slot, default);
            case AttemptCommand attempt:
                attempt.Apply(tables.Outbox);
                return StoredResult.Done(at.Slot, default);
            case ConsumerOrderMessage { Order: { Action: ConsumerAction.Rewind } order } when tables.Events.RefuseRewind(order) is { } reason:
                return StoredResult.Rejected(at.Slot, "not-rewound", reason);
            case FeedCommand feed:
                return StoredResult.Done(at.Slot, EncodeCount(feed.Apply(tables.Events, tables.Outbox) ? 1 : 0));
            case PurgeStep purge:
                return PurgeRules.Execute(purge.Order, tables, ring, at);
            default:
                throw new GroupHaltedException(
                    at.Slot, "a command holds a leader's entry. Start this node with the build that the other members run.");
        }
    }

    /// <summary>Applies a leader's entry. It may be decided twice or late, and must then change nothing.</summary>
    /// <returns>Whether it has changed anything.</returns>
    public static bool Apply(
        SystemCommand command, RecordTable tables, ConfigurationId configuration, in ApplyContext at, List<AppliedCommand> applied) =>
        command switch
        {
            OutboxCommand outbox => OutboxRules.Apply(outbox, tables, at) > 0,
            AttemptCommand attempt => attempt.Apply(tables.Outbox),
            FeedCommand feed => feed.Apply(tables.Events, tables.Outbox),
            PlanSchedule plan => plan.Apply(tables.Timers, at.LogTime),
            LapseTicket ticket => SessionRules.Lapse(ticket, tables, applied),
            MarkClaimed mark => Mark(mark.Claimed, tables),
            SealGroup seal => SealRules.Seal(seal, tables, configuration, at),
            UnsealGroup unseal => SealRules.Unseal(unseal, tables),
            ReleaseResults or PurgeStep => false,
            _ => throw new UnreachableException($"No rule applies {command.Kind}."),
        };

    /// <summary>The value of an operator's order: how many things it has changed.</summary>
    private static ReadOnlyMemory<byte> EncodeCount(int count) => Payloads.Encode(writer => writer.Int32(count));

    private static bool Mark(ClaimedRule claimed, RecordTable table)
    {
        // A replay runs on migrated states, and a restore brings other keys, so the leader has not seen those values.
        if (table.Restore.IsClosed || table.Revision.IsForeign)
        {
            return false;
        }

        Invariant.Require(table.Level >= FeatureLevels.UniqueRules, $"a rule is claimed at level {table.Level}");
        table.ClaimedRules[claimed.Rule] = claimed;
        return true;
    }
}
