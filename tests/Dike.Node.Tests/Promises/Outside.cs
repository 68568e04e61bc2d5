using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.Node.Tests.Promises;

/// <summary>One run of an effect or a reply delegate.</summary>
public sealed record Visit(string Key, string Id, int Attempt, ScopedService Scope, CancellationToken Token);

/// <summary>The world outside the cluster. It records what effects, reply delegates and consumers do.</summary>
public sealed class Outside
{
    private readonly ConcurrentDictionary<string, ConcurrentQueue<Visit>> _visits = [];
    private readonly ConcurrentQueue<DikeEvent[]> _batches = [];

    public static void Note(EffectContext effect) =>
        Note(effect.Services, effect.Key, effect.Id.ToString(), effect.Attempt, effect.CancellationToken);

    public static void Note(ReplyContext reply) => Note(reply.Services, reply.Key, reply.CommandId.ToString(), 1, reply.CancellationToken);

    public void Note(IReadOnlyList<DikeEvent> batch) => _batches.Enqueue([.. batch]);

    public Visit[] VisitsOf(string test) => [.. _visits.Values.SelectMany(visits => visits).Where(visit => IsOf(test, visit.Key))];

    public Visit[] VisitsOf(Guid effect) => [.. _visits.GetValueOrDefault(effect.ToString()) ?? []];

    public DikeEvent[][] BatchesOf(string test) =>
        [.. _batches.Select(batch => Array.FindAll(batch, one => IsOf(test, one.Key))).Where(batch => batch.Length > 0)];

    public static bool IsOf(string test, string key) => key.StartsWith(test + "/", StringComparison.Ordinal);

    private static void Note(IServiceProvider services, string key, string id, int attempt, CancellationToken token)
    {
        var visit = new Visit(key, id, attempt, services.GetRequiredService<ScopedService>(), token);
        services.GetRequiredService<Outside>()._visits.GetOrAdd(id, _ => []).Enqueue(visit);
    }
}

public sealed class ScopedService : IDisposable
{
    private volatile bool _isDisposed;

    public bool IsDisposed => _isDisposed;

    public void Dispose() => _isDisposed = true;
}

/// <summary>Parks the events with a negative number.</summary>
public sealed class Listener(Outside outside) : IDikeConsumer
{
    public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        if (events.Any(one => one.Data is Announced { Number: < 0 }))
        {
            throw new PermanentEffectException("The number is negative.");
        }

        outside.Note(events);
        return Task.CompletedTask;
    }
}
