using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What is logged about an <see cref="EventLog"/>.</summary>
internal abstract record FeedMessage(TransactionMessageKind Kind) : OutboxMessage(Kind);

/// <summary>From the group's leader: its node's retention, and the consumers that its build registers. Others stay as they are.</summary>
internal sealed record ConfigureFeed(Retention Retention, ImmutableArray<string> Consumers) : FeedMessage(TransactionMessageKind.ConfigureFeed)
{
    protected override void Write(WireWriter writer)
    {
        Retention.Write(writer);
        writer.List(Consumers, writer.String);
    }
}

/// <summary>From the group's leader: a consumer has handled the events up to a sequence.</summary>
internal sealed record Consumed(string Name, long Through) : FeedMessage(TransactionMessageKind.Consumed)
{
    protected override void Write(WireWriter writer)
    {
        writer.String(Name);
        writer.Int64(Through);
    }
}

/// <summary>From an operator.</summary>
internal sealed record ConsumerOrderMessage(ConsumerOrder Order) : FeedMessage(TransactionMessageKind.ConsumerOrder)
{
    protected override void Write(WireWriter writer) => Order.Write(writer);
}
