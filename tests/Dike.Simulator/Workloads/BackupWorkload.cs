namespace Dike.Testing.Workloads;

/// <summary>Takes backups during transactions and faults. Each is restored into a new cluster, under faults too, and checked.</summary>
internal sealed class BackupWorkload(int seed) : Workload(seed)
{
    private const int Attempts = 3;

    private readonly List<(byte[] File, BackupInfo Backup, int WritesBefore)> _backups = [];
    private Dictionary<string, int[]> _source = [];

    protected override TimeSpan Length => TimeSpan.FromSeconds(4);

    protected override bool HasDaybook => SharesLog;

    public override async Task RunAsync()
    {
        await base.RunAsync().ConfigureAwait(false);
        foreach ((int index, (byte[] file, BackupInfo backup, int writesBefore)) in _backups.Index())
        {
            DaybookPartitions = backup.Rings.FirstOrDefault(ring => ring.Name == nameof(Daybook))?.Partitions ?? 1;
            RestoredPartitions = PartitionsIn(backup) * (1 + (int)((uint)(Seed + index) % 3));
            var options = new RestoreOptions { Partitions = { [Machine] = Partitions } };

            // One node is enough to see what a backup holds, and costs far less.
            Faults.AddRange(await SeededRun.RunAsync(
                DrawCluster(index == 0 ? 3 : 1),
                Seed,
                run => RetryAsync(run, _ => DikeBackup.RestoreAsync(run.Client, new MemoryStream(file), options)),
                run => CheckRestoredAsync(run, writesBefore)).ConfigureAwait(false));
            Faults.Add("restore");
        }
    }

    protected override Task CallAsync(SimulationContext run)
    {
        LogbookCall call = History.Draw(run, CallKind.Transaction, CallKind.Transaction, CallKind.Append);
        return History.CallAsync(run, run.Random.Next(4) == 0 ? call with { IdempotencyKey = $"entry-{call.Entry}" } : call);
    }

    protected override async Task OperateAsync(SimulationContext run)
    {
        DateTimeOffset end = run.Time.GetUtcNow() + (3 * Length);
        for (int attempt = 0; attempt < Attempts && run.Time.GetUtcNow() < end; attempt++)
        {
            await PauseAsync(run, 1500).ConfigureAwait(true);
            try
            {
                await BackUpAsync(run).ConfigureAwait(true);
            }
            catch (DikeException error) when (error.IsTransient)
            {
                run.Cluster.NoteFault("interrupt a backup");
            }
        }
    }

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        if (!isLast)
        {
            // Faults may defeat a backup. Transactions alone must not.
            await CallUntilAsync(run, BackUpAsync(run)).ConfigureAwait(true);
        }

        _source = await History.CheckAsync(run).ConfigureAwait(true);
    }

    private async Task BackUpAsync(SimulationContext run)
    {
        int writesBefore = History.Writes.Count;
        using var file = new MemoryStream();
        BackupOptions options = run.Random.Next(3) == 0 ? new() { Rings = { nameof(Logbook) } } : new();
        if (HasDaybook && options.Rings.Count > 0)
        {
            options.Rings.Add(nameof(Daybook));
        }

        BackupInfo backup = await DikeBackup.CreateAsync(run.Client, file, options).ConfigureAwait(true);
        _backups.Add((file.ToArray(), backup, writesBefore));
    }

    private async Task CheckRestoredAsync(SimulationContext run, int writesBefore)
    {
        Dictionary<string, int[]> books = await History.ReadAsync(run).ConfigureAwait(true);
        run.Require(books.All(book => _source[book.Key].AsSpan().StartsWith(book.Value)), "A backup holds a state that its key never had.");
        await Task.WhenAll(History.Writes.Select(async (write, index) =>
        {
            (LogbookCall call, _, int[]? places) = write;
            int found = call.Keys.Count(key => books[key].Contains(call.Entry));
            run.Require(found == 0 || found == call.Keys.Length, $"A backup holds half of the transaction of entry {call.Entry}.");
            run.Require(found > 0 || places is null || index >= writesBefore, $"A backup lacks entry {call.Entry}, acknowledged before it began.");
            if (found > 0 && places is not null && call.IdempotencyKey is not null)
            {
                int[] again = await RetryAsync(run, _ => call.SendAsync(run.Client)).ConfigureAwait(true);
                run.Require(again.SequenceEqual(places), $"A backup holds entry {call.Entry} without its idempotency key.");
            }
        })).ConfigureAwait(true);
    }
}
