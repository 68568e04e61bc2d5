using System.Collections.Immutable;

namespace Dike.Node.Replicated;

/// <summary>A consumer that this build registers.</summary>
internal sealed class ConsumerPolicy(MachineContract machine, string consumer, EffectAttribute retries)
    : AttemptPolicy(machine, new MethodContract(0, ParkedEvents.Prefix + consumer, IsQuery: false, Consistency.Linearizable, ""), retries)
{
    /// <summary>The name of its position.</summary>
    public string Consumer => consumer;

    public required int MaxBatchSize { get; init; }

    /// <summary>The entry that adds it. Null if it starts at the oldest events, by a <see cref="ConfigureFeed"/>.</summary>
    public StartConsumer? Start { get; init; }

    /// <summary>Whether the application has chosen the oldest retained events, and so does without the earlier ones.</summary>
    public bool SkipsDropped { get; init; }

    /// <summary>Creates the user's consumer and calls it.</summary>
    public required Func<DikeEvent[], EffectContext, Task> ConsumeAsync { get; init; }

    /// <summary>Whether its next event was dropped, and neither the application nor an operator has accepted that.</summary>
    public bool IsHeldAt(ConsumerPosition position, EventLog log) => log.HasGapAt(position) && !(SkipsDropped && position.Through == 0);
}

/// <summary>What a node's options say about a machine's events. Only leaders use it, so nodes may differ in it.</summary>
internal sealed record FeedPolicy(Retention Retention, ImmutableArray<ConsumerPolicy> Consumers)
{
    public static FeedPolicy Default { get; } = new(new Retention(7 * TimeSpan.TicksPerDay, 8 << 20), []);

    /// <summary>Whether a group with events needs a <see cref="ConfigureFeed"/> entry.</summary>
    public bool IsMissingFrom(EventLog log)
    {
        bool differs = log.Retention != Retention;
        foreach (ConsumerPolicy consumer in Consumers)
        {
            differs |= consumer.Start is null && log.Find(consumer.Consumer) is null;
        }

        return differs && log.Last > 0;
    }
}
