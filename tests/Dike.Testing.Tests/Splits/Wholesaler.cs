namespace Dike.Testing.Tests.Splits;

/// <summary>The outside world of a <see cref="Stall"/>: it serves its effects, and consumes its events.</summary>
internal sealed class Wholesaler : IDikeConsumer, IServiceProvider
{
    public bool IsDown { get; set; }

    /// <summary>While it is open, a sale does not end.</summary>
    public TaskCompletionSource? Hold { get; set; }

    public List<Guid> Sales { get; } = [];

    public List<DikeEvent> Heard { get; } = [];

    /// <summary>The count of the events that it parks.</summary>
    public int? BadCount { get; set; }

    public object? GetService(Type serviceType) => serviceType == typeof(Wholesaler) ? this : null;

    public async Task<int> SellAsync(Guid id, int count)
    {
        if (IsDown)
        {
            throw new IOException("the wholesaler is down");
        }

        await (Hold?.Task ?? Task.CompletedTask).ConfigureAwait(false);
        Sales.Add(id);
        return count;
    }

    public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        if (events.Any(one => ((Stocked)one.Data!).Count == BadCount))
        {
            throw new PermanentEffectException("a bad count");
        }

        Heard.AddRange(events);
        return Task.CompletedTask;
    }
}
