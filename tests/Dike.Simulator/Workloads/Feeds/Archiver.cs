namespace Dike.Testing.Workloads;

/// <summary>A consumer that is slow, hangs, and fails before, amid and after its work. It also provides the other consumers.</summary>
internal sealed class Archiver(SimulationContext run, FeedAudit audit, params IDikeConsumer[] others) : IDikeConsumer, IServiceProvider
{
    public const string Name = "archive";

    public object? GetService(Type serviceType) => serviceType == typeof(Archiver) ? this : Array.Find(others, serviceType.IsInstanceOfType);

    public async Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        await run.Cluster.Loop.DelayAsync(TimeSpan.FromMilliseconds(run.Random.Next(20) == 0 ? 600 : run.Random.Next(60))).ConfigureAwait(false);
        bool fails = run.Random.Next(6) == 0;
        foreach (DikeEvent one in events.Take(fails ? run.Random.Next(events.Count + 1) : events.Count))
        {
            audit.SawEvent(Name, one, mayRepeat: true);
        }

        if (fails)
        {
            throw new IOException("the archive is down");
        }
    }
}
