namespace Dike.Testing.Workloads;

/// <summary>A consumer that nodes get when they restart, and that starts from the current states.</summary>
internal sealed class Mirror(SimulationContext run, FeedAudit audit) : IDikeConsumer
{
    public const string Name = "mirror";

    public async Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        await run.Cluster.Loop.DelayAsync(TimeSpan.FromMilliseconds(run.Random.Next(60))).ConfigureAwait(false);
        foreach (DikeEvent one in events)
        {
            if (one.Data is not DiaryBase diary)
            {
                audit.SawEvent(Name, one, mayRepeat: true);
            }
            else if (diary.Latest().Number > audit.Reached(Name, one.Key))
            {
                audit.SawValue(Name, one.Key, diary.Latest(), mustBeNew: true);
            }
        }
    }
}
