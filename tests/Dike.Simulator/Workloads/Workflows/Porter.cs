using Dike.Workflows;

namespace Dike.Testing.Workloads;

/// <summary>Starts each <see cref="Haul"/>, serves its effect bag by bag, and checks its attempts. It drops bags, hangs and declines.</summary>
internal sealed class Porter(SimulationContext run)
{
    private const int Bags = 8;

    private readonly SortedDictionary<string, Load> _loads = new(StringComparer.Ordinal);

    public async Task StartAsync(int order)
    {
        string key = $"haul-{order}";
        _loads.Add(key, new Load(IsDeclined: order % 4 == 0));
        try
        {
            await run.Client.Haul(key).StartMoveAsync().ConfigureAwait(true);
        }
        catch (DikeException error) when (error is not CommandFailedException)
        {
            run.Cluster.Note($"Start of {key}: {error.Message}");
        }
    }

    public async Task CarryAsync(EffectContext effect)
    {
        Load load = _loads[effect.Key];
        load.Attempts.Add(effect.Attempt);
        load.HasSkipped |= effect.LastHeartbeat.Position > load.Carried;
        if (load.IsDeclined)
        {
            throw new PermanentEffectException("too heavy") { Code = Agency.Declined };
        }

        for (long bag = effect.LastHeartbeat.Position; bag < Bags; bag++)
        {
            await run.Cluster.Loop.DelayAsync(TimeSpan.FromMilliseconds(run.Random.Next(12) == 0 ? 900 : run.Random.Next(300))).ConfigureAwait(false);
            effect.CancellationToken.ThrowIfCancellationRequested();
            if (run.Random.Next(5) == 0)
            {
                throw new IOException("a bag was dropped");
            }

            load.Carried = Math.Max(load.Carried, bag + 1);
            effect.Heartbeat(bag + 1);
        }
    }

    /// <summary>Call it when no effect is pending.</summary>
    public async Task AuditAsync()
    {
        foreach ((string key, Load load) in _loads.ToArray())
        {
            (WorkflowStatus status, HaulEnd? end) = await run.Client.Haul(key).ResultAsync().ConfigureAwait(true);
            string story = $"{key} is {status.Phase} as {end}, after the attempts [{string.Join(", ", load.Attempts)}] and {load.Carried} bags";
            run.Require(status.Phase is WorkflowPhase.NotStarted or WorkflowPhase.Completed, $"A haul has not ended: {story}.");
            run.Require(
                load.Attempts.Distinct().Count() == load.Attempts.Count && load.Attempts.TrueForAll(number => number <= Haul.MostAttempts),
                $"An effect has exceeded its attempts, or run one twice: {story}.");
            run.Require(!load.HasSkipped, $"An attempt has got a heartbeat that none had sent: {story}.");
            run.Require(end != HaulEnd.Delivered || load.Carried == Bags, $"A haul has left bags behind: {story}.");
            run.Require(end != HaulEnd.Declined || load.IsDeclined, $"A failure counts as certain, and is not: {story}.");
        }
    }

    private sealed record Load(bool IsDeclined)
    {
        public List<int> Attempts { get; } = [];

        public long Carried { get; set; }

        public bool HasSkipped { get; set; }
    }
}
