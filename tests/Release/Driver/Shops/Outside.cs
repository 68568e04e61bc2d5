using System.Collections.Concurrent;

namespace Dike.Release;

/// <summary>The services of effects and consumers, which record their work. Until <see cref="Open"/>, work on a held item stays pending.</summary>
internal sealed class Outside : IBank, IServiceProvider
{
    public const string Held = "held";

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ConcurrentDictionary<Guid, Item> Charges { get; } = [];

    public ConcurrentDictionary<Guid, Item> Reminders { get; } = [];

    public ConcurrentQueue<(string Consumer, DikeEvent Event)> Consumed { get; } = [];

    public void Open() => _opened.TrySetResult();

    public object? GetService(Type serviceType) => serviceType.IsInstanceOfType(this) ? this : null;

    public async Task<string> ChargeAsync(Item item, EffectContext effect)
    {
        await PassAsync(item, effect.CancellationToken);
        Charges[effect.Id] = item;
        return $"paid {item.Cents}";
    }

    public Task RemindAsync(Item item, EffectContext effect)
    {
        if (!_opened.Task.IsCompleted)
        {
            throw new PermanentEffectException("closed");
        }

        Reminders[effect.Id] = item;
        return Task.CompletedTask;
    }

    private Task PassAsync(Item item, CancellationToken token) =>
        item.Name.StartsWith(Held, StringComparison.Ordinal) ? _opened.Task.WaitAsync(token) : Task.CompletedTask;

    private async Task ConsumeAsync(string consumer, IReadOnlyList<DikeEvent> events, CancellationToken token)
    {
        foreach (DikeEvent one in events)
        {
            await PassAsync(((Ordered)one.Data!).Item, token);
            Consumed.Enqueue((consumer, one));
        }
    }

    /// <summary>The consumer that stops at the first held item, so its position is in a snapshot.</summary>
    internal sealed class Ledger(Outside outside) : IDikeConsumer
    {
        public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken) =>
            outside.ConsumeAsync(nameof(Ledger), events, cancellationToken);
    }

    /// <summary>The consumer that is never held. The stored data has it paused, with its position in the log tail.</summary>
    internal sealed class Search(Outside outside) : IDikeConsumer
    {
        public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
        {
            foreach (DikeEvent one in events)
            {
                outside.Consumed.Enqueue((nameof(Search), one));
            }

            return Task.CompletedTask;
        }
    }
}
