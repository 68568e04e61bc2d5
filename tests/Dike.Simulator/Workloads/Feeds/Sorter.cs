namespace Dike.Testing.Workloads;

/// <summary>A consumer that parks some events until it is fixed, and its operator, who retries them and rewinds it.</summary>
internal sealed class Sorter(SimulationContext run) : IDikeConsumer
{
    public const string Name = "sorter";

    private static readonly OutboxFilter Parked = new(OutboxParts.DeadLetters) { PeerRing = $"consumer:{Name}" };

    private readonly List<DikeEvent> _handled = [];
    private bool _isFixed;

    public IEnumerable<Guid> Handled => _handled.Select(one => one.Id);

    private IDikeAdmin Admin => run.Client.Admin;

    public async Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        await run.Cluster.Loop.DelayAsync(TimeSpan.FromMilliseconds(run.Random.Next(20))).ConfigureAwait(false);
        if (!_isFixed && events.Any(one => one.Id.ToByteArray()[0] < 24))
        {
            throw new PermanentEffectException("it cannot be sorted");
        }

        _handled.AddRange(events);
    }

    public async Task OperateAsync()
    {
        for (int round = 0; round < 3; round++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(run.Random.Next(3000)), run.Time).ConfigureAwait(true);
            try
            {
                await (_handled.Count == 0 ? Task.CompletedTask : RewindAsync()).ConfigureAwait(true);
            }
            catch (DikeException error) when (error.IsTransient || error is DikeConfigurationException)
            {
                run.Cluster.Note($"The operator of {Name}: {error.Message}");
            }
        }
    }

    /// <summary>Afterwards it must have every event.</summary>
    public async Task FixAsync()
    {
        _isFixed = true;
        await Admin.ResumeConsumerAsync(Name).ConfigureAwait(true);
        await run.RunUntilIdleAsync().ConfigureAwait(true);
        await Admin.RetryAllOutboxEntriesAsync(Parked).ConfigureAwait(true);
        await run.RunUntilIdleAsync().ConfigureAwait(true);
        run.Require((await Admin.GetOutboxAsync(Parked).ConfigureAwait(true)).Entries.IsEmpty, "An event stays parked after its retry.");
    }

    private async Task RewindAsync()
    {
        if ((await Admin.RetryAllOutboxEntriesAsync(Parked).ConfigureAwait(true)).Entries > 0)
        {
            run.Cluster.NoteFault("retry parked events");
        }

        await Admin.PauseConsumerAsync(Name).ConfigureAwait(true);
        DateTimeOffset from = _handled[^(1 + run.Random.Next(Math.Min(20, _handled.Count)))].Time;

        // Taken before the order, because an earlier resume may be decided late, and start the repeats at once.
        HashSet<DikeEvent> undone = [.. _handled.Where(one => one.Time >= from)];
        if ((await Admin.RewindConsumerAsync(Name, from).ConfigureAwait(true)).Problems.IsEmpty)
        {
            run.Cluster.NoteFault("rewind a consumer");
            _handled.RemoveAll(undone.Contains);
        }

        await Admin.ResumeConsumerAsync(Name).ConfigureAwait(true);
    }
}
