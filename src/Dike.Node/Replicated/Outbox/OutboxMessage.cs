using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What is said about an outbox. It travels and is logged like the messages of transactions; see <see cref="OutboxRules"/>.</summary>
internal abstract record OutboxMessage(TransactionMessageKind Kind) : TransactionMessage(Kind);

/// <summary>From the group's leader: these messages have arrived, or these effects without a result command have succeeded.</summary>
internal sealed record Acknowledge(ImmutableArray<long> Sequences) : OutboxMessage(TransactionMessageKind.Acknowledge)
{
    protected override void Write(WireWriter writer) => writer.List(Sequences, writer.Int64);
}

/// <summary>From the group's leader: an effect has ended and no command can be told, so it becomes a dead letter.</summary>
internal sealed record GiveUp(long Sequence, string Reason) : OutboxMessage(TransactionMessageKind.GiveUp)
{
    protected override void Write(WireWriter writer)
    {
        writer.Int64(Sequence);
        writer.String(Reason);
    }
}

/// <summary>From an operator, or from the leader that ends a restore.</summary>
internal sealed record OrderMessage(OutboxOrder Order) : OutboxMessage(TransactionMessageKind.OutboxOrder)
{
    protected override void Write(WireWriter writer) => Order.Write(writer);
}
