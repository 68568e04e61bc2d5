using Dike.Node;
using Dike.Node.Replicated;

namespace Dike.Testing.Workloads;

/// <summary>
/// Money moves by messages and requests, orders are billed by effects or cancelled, and schedules renew. Some seeds also deploy another layout,
/// restore a backup, or have tiny outboxes.
/// </summary>
internal sealed class OutboxWorkload(int seed) : Workload(seed)
{
    private static readonly string[] Keys = ["a", "b", "c", "d", "e", "f"];

    private readonly Deployer? _deployer = seed % 8 == 0 ? new(isCalm: false, () => [new MachineType<Purse>(), new MachineType<WidePurse>()]) : null;
    private readonly List<(int[] Entries, Outcome Outcome)> _calls = [];
    private readonly List<(int Entry, Guid Id)> _requests = [];
    private readonly List<(int Entry, Guid Id)> _mails = [];
    private (byte[] File, BackupInfo Info, int CallsBefore)? _backup;
    private int _lastEntry;

    public override int Acknowledged => _calls.Count(call => call.Outcome == Outcome.Applied);

    protected override string Machine => nameof(Purse);

    protected override TimeSpan Length => TimeSpan.FromSeconds(4);

    protected override bool UpgradesDike => _deployer is null;

    private bool IsTiny => Seed % 5 == 0;

    public override async Task RunAsync()
    {
        await base.RunAsync().ConfigureAwait(false);
        if (_backup is var (file, backup, callsBefore))
        {
            RestoredPartitions = PartitionsIn(backup);
            DikeTestClusterOptions options = DrawCluster(1);
            options.StartTime = backup.CreatedAt;
            int first = _requests.Count;
            await SeededRun.RunAsync(options, Seed, run => RestoreAsync(run, file), run => AuditAsync(run, callsBefore, first))
                .ConfigureAwait(false);
            Faults.Add("restore");
        }
    }

    protected override void AddMachine(StateMachineCollection machines) => _ = _deployer is null ? machines.Add<Purse>() : machines;

    protected override DikeTestClusterOptions DrawOptions(int nodes)
    {
        DikeTestClusterOptions options = base.DrawOptions(nodes);
        options.ConfigureNode += _deployer is null ? null : _deployer.Install;
        return IsTiny ? options.Configure(node => node.Limits.MaxOutboxBytes = 4 << 10) : options;
    }

    protected override async Task OperateAsync(SimulationContext run)
    {
        run.Cluster.Services = new Biller(run, _requests, _mails);
        await (_deployer?.RunAsync(run) ?? PauseAsync(run, 3000)).ConfigureAwait(true);
        for (int attempt = 0; Seed % 4 == 1 && _backup is null && attempt < 2; attempt++)
        {
            try
            {
                int callsBefore = _calls.Count;
                using var file = new MemoryStream();
                BackupOptions options = run.Random.Next(3) == 0 ? new() { Rings = { Machine } } : new();
                BackupInfo backup = await DikeBackup.CreateAsync(run.Client, file, options).ConfigureAwait(true);
                _backup = (file.ToArray(), backup, callsBefore);
            }
            catch (DikeException error) when (error.IsTransient)
            {
                run.Cluster.NoteFault("interrupt a backup");
            }
        }
    }

    protected override async Task CallAsync(SimulationContext run)
    {
        (string one, string other, int kind) = (Keys[run.Random.Next(Keys.Length)], Keys[run.Random.Next(Keys.Length)], run.Random.Next(6));
        int[] entries = kind == 0 ? [++_lastEntry, ++_lastEntry] : [++_lastEntry];
        try
        {
            await (kind switch
            {
                0 when entries[0] % 3 == 1 => run.Client.TransactAsync(transaction =>
                {
                    transaction.Purse(one).Offer(entries[0], other);
                    transaction.Purse(other).Offer(entries[1], one);
                }),
                0 => run.Client.TransactAsync(transaction =>
                {
                    transaction.Purse(one).Pay(entries[0], other, MayBounce(entries[0]));
                    transaction.Purse(other).Buy(entries[1]);
                }),
                1 => run.Client.Purse(one).BuyAsync(entries[0]),
                2 when run.Random.Next(2) == 0 => run.Client.Purse(one).CancelBillsAsync(entries[0]),
                2 => run.Client.Purse(one).SubscribeAsync(entries[0]),
                3 => run.Client.Purse(one).OfferAsync(entries[0], other),
                _ => run.Client.Purse(one).PayAsync(entries[0], other, MayBounce(entries[0])),
            }).ConfigureAwait(true);
            _calls.Add((entries, Outcome.Applied));
        }
        catch (DikeException error) when (error is not CommandFailedException)
        {
            _calls.Add((entries, error.Outcome));
            run.Cluster.Note($"Entry {entries[0]}: {error.Message}");
        }
    }

    protected override Task CheckAsync(SimulationContext run, bool isLast) => AuditAsync(run, _calls.Count, firstRequest: 0);

    private static async Task DrainAsync(SimulationContext run)
    {
        for (int look = 0; run.Cluster.Replicas.Any(IsBusy); look++)
        {
            run.Require(look < 2000, $"Work stays pending. {string.Concat(run.Cluster.Replicas.Select(replica => replica.Outbox.Error))}");
            await PauseAsync(run, 100).ConfigureAwait(true);
        }

        static bool IsBusy(Node.Groups.RingCore replica) => replica.Log.Members.Role == Paxos.ReplicaRole.Voter
            && (replica.AppliedRing.Outbox.HasWork || replica.HasOpenTransactions || replica.AppliedRing.Applied < replica.Log.Replica.Last
                || replica.AppliedRing.Timers.Schedules > 0);
    }

    private static Task<bool> OrderAsync(SimulationContext run, Func<IDikeAdmin, Task<OutboxChange>> order) => RetryAsync(run, async _ =>
        (await order(run.Client.Admin).ConfigureAwait(true)).Problems is not [var problem, ..]
            ? true
            : throw new DikeUnavailableException(problem, CommandId.None));

    /// <summary>Dead letters would fill a tiny outbox for good.</summary>
    private bool MayBounce(int entry) => !IsTiny && entry > 0 && entry % 11 == 0;

    private async Task RestoreAsync(SimulationContext run, byte[] file)
    {
        int requests = _requests.Count;
        run.Cluster.Services = new Biller(run, _requests, _mails);
        await RetryAsync(run, _ => DikeBackup.RestoreAsync(run.Client, new MemoryStream(file))).ConfigureAwait(true);
        await PauseAsync(run, 500).ConfigureAwait(true);
        run.Require(_requests.Count == requests, "A restored cluster has run an effect before it was resumed.");
        await OrderAsync(run, admin => admin.ResumeEffectsAsync()).ConfigureAwait(true);
    }

    private async Task AuditAsync(SimulationContext run, int certainCalls, int firstRequest)
    {
        await DrainAsync(run).ConfigureAwait(true);
        if (run.Cluster.Replicas.Any(replica => replica.AppliedRing.Outbox.DeadLetters.Count > 0))
        {
            await Task.WhenAll(Keys.Select(key => run.Client.Purse(key).OpenAsync())).ConfigureAwait(true);
            await OrderAsync(run, admin => admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters))).ConfigureAwait(true);
            await DrainAsync(run).ConfigureAwait(true);
        }

        Posting[][] purses = await Task.WhenAll(Keys.Select(key => run.Client.Purse(key).PostingsAsync())).ConfigureAwait(true);
        var audit = new PurseAudit(run, Keys.Zip(purses).ToDictionary());
        audit.CheckMessages(MayBounce);
        audit.CheckRequests();
        audit.CheckSchedules();
        audit.CheckDraws(await Task.WhenAll(Keys.Select(key => run.Client.Purse(key).DrawsAsync())).ConfigureAwait(true));
        audit.CheckEffects(_requests, firstRequest);
        audit.CheckMails(_mails);
        foreach ((int index, (int[] entries, Outcome outcome)) in _calls.Index())
        {
            audit.CheckCall(entries, index < certainCalls ? outcome : Outcome.Unknown);
        }
    }
}
