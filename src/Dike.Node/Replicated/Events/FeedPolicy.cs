using System.Collections.Immutable;

namespace Dike.Node.Replicated;

/// <summary>A consumer that this build registers.</summary>
/// <param name="Name">The name of its position.</param>
/// <param name="MaxBatchSize">The most events at once.</param>
/// <param name="Effect">A batch is run, timed out and retried like this effect.</param>
/// <param name="ConsumeAsync">Creates the user's consumer and calls it.</param>
internal sealed record ConsumerPolicy(string Name, int MaxBatchSize, EffectPolicy Effect, Func<DikeEvent[], EffectContext, Task> ConsumeAsync);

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
            differs |= log.Find(consumer.Name) is null;
        }

        return differs && log.Last > 0;
    }
}
