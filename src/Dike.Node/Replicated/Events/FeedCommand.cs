using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The system commands about retention and consumers. The <see cref="EventLog"/> applies them.</summary>
internal abstract record FeedCommand(SystemCommandKind Kind) : SystemCommand(Kind)
{
    public override bool IsCallable => this is ConsumerOrderMessage;

    public static FeedCommand? TryRead(ref WireReader reader) => (SystemCommandKind)reader.Byte() switch
    {
        SystemCommandKind.ConfigureFeed => new ConfigureFeed(Retention.Read(ref reader), reader.Strings()),
        SystemCommandKind.Consumed => new Consumed(reader.String(ConsumerOrder.MaxNameLength), reader.Int64()),
        SystemCommandKind.ConsumerOrder => new ConsumerOrderMessage(ConsumerOrder.Read(ref reader)),
        SystemCommandKind.StartConsumer => new StartConsumer(reader.String(ConsumerOrder.MaxNameLength), reader.Bool()),
        SystemCommandKind.ConsumerProgress => ConsumerProgress.Read(ref reader),
        _ => null,
    };

    /// <returns>Whether it has changed anything.</returns>
    public virtual bool Apply(EventLog log, OutboxTable outbox) => log.Apply(this);
}

/// <summary>From the group's leader: its node's retention, and the consumers that its build registers. Others stay as they are.</summary>
internal sealed record ConfigureFeed(Retention Retention, ImmutableArray<string> Consumers) : FeedCommand(SystemCommandKind.ConfigureFeed)
{
    protected override void Write(WireWriter writer)
    {
        Retention.Write(writer);
        writer.List(Consumers, writer.String);
    }
}

/// <summary>From the group's leader: a consumer has handled the events up to a sequence.</summary>
internal sealed record Consumed(string Name, long Through) : FeedCommand(SystemCommandKind.Consumed)
{
    protected override void Write(WireWriter writer)
    {
        writer.String(Name);
        writer.Int64(Through);
    }
}

/// <summary>From the group's leader: a new consumer starts after the events so far. So does one that awaits its start at a gap.</summary>
internal sealed record StartConsumer(string Name, bool ReadsStates) : FeedCommand(SystemCommandKind.StartConsumer)
{
    protected override void Write(WireWriter writer)
    {
        writer.String(Name);
        writer.Bool(ReadsStates);
    }
}

/// <summary>From an operator.</summary>
internal sealed record ConsumerOrderMessage(ConsumerOrder Order) : FeedCommand(SystemCommandKind.ConsumerOrder)
{
    protected override void Write(WireWriter writer) => Order.Write(writer);
}
