using Dike.Node;
using Dike.Node.Replicated;

namespace Dike.Testing.Workloads;

/// <summary>
/// Commands, transactions and messages write diaries, which watchers, readers and consumers follow. Some seeds also deploy another layout,
/// or retain only a few events.
/// </summary>
internal sealed class FeedWorkload(int seed) : Workload(seed)
{
    private static readonly string[] Keys = ["a", "b", "c", "d"];

    private readonly Deployer? _deployer = seed % 8 == 0 ? new(isCalm: false, () => [new MachineType<Diary>(), new MachineType<WideDiary>()]) : null;
    private readonly FeedAudit _audit = new();
    private readonly HashSet<int> _acknowledged = [];
    private Observers? _observers;
    private Sorter? _sorter;
    private int _lastEntry;
    private bool _hasHealed;

    public override int Acknowledged => _acknowledged.Count;

    protected override string Machine => nameof(Diary);

    protected override TimeSpan Length => TimeSpan.FromSeconds(5);

    protected override bool UpgradesDike => _deployer is null;

    private bool IsTiny => Seed % 5 < 2;

    protected override void AddMachine(StateMachineCollection machines)
    {
        _ = _deployer is null ? machines.Add<Diary>() : machines;
        machines.OptionsOf(Machine).MaxEventBytes = IsTiny ? 4 << 10 : 8 << 20;
        machines.AddConsumer<Diary, Archiver>(Archiver.Name, consumer =>
            (consumer.MaxBatchSize, consumer.Timeout, consumer.MaxRetryDelay) = (8, TimeSpan.FromMilliseconds(400), TimeSpan.FromMilliseconds(300)));
        machines.AddConsumer<Diary, Sorter>(Sorter.Name, consumer => consumer.MaxRetryDelay = TimeSpan.FromMilliseconds(300));
        if (_sorter is not null)
        {
            machines.AddConsumer<Diary, Mirror>(Mirror.Name, one =>
            {
                // In odd seeds it has no start at first, so it must be held wherever events were dropped.
                if (Seed % 2 == 0 || _hasHealed)
                {
                    one.Start = DikeConsumerStart.CurrentStates;
                }

                one.MaxBatchSize = 1;
            });
        }
    }

    protected override DikeTestClusterOptions DrawOptions(int nodes)
    {
        DikeTestClusterOptions options = base.DrawOptions(nodes);
        options.ConfigureNode += _deployer is null ? null : _deployer.Install;
        return options;
    }

    protected override async Task OperateAsync(SimulationContext run)
    {
        _observers = new Observers(run, _audit, Keys, IsTiny);
        _observers.Start();

        // Until then the consumer cannot be created, and its events pile up.
        await PauseAsync(run, IsTiny ? 8000 : 500).ConfigureAwait(true);
        _sorter = new Sorter(run);
        run.Cluster.Services = new Archiver(run, _audit, _sorter, new Mirror(run, _audit));
        await Task.WhenAll(_sorter.OperateAsync(), _deployer?.RunAsync(run) ?? Task.CompletedTask).ConfigureAwait(true);
    }

    protected override async Task CallAsync(SimulationContext run)
    {
        (string one, string other, int kind) = (Keys[run.Random.Next(Keys.Length)], Keys[run.Random.Next(Keys.Length)], run.Random.Next(6));
        int entry = ++_lastEntry;
        try
        {
            if (kind == 5)
            {
                await run.Client.Diary(FeedAudit.SharedKey).StayAsync(entry).ConfigureAwait(true);
                return;
            }

            await (kind switch
            {
                0 => run.Client.TransactAsync(transaction =>
                {
                    transaction.Diary(one).Write(entry);
                    transaction.Diary(other).Write(++_lastEntry);

                    // A third group can reject after the second has prepared.
                    Array.ForEach(entry % 2 == 0 ? Keys : [], key => transaction.Diary(key).Write(++_lastEntry));
                }),
                1 when entry % 7 != 0 => run.Client.Diary(one).ForwardAsync(entry, other),
                _ => run.Client.Diary(one).WriteAsync(entry),
            }).ConfigureAwait(true);
            _acknowledged.Add(entry);
        }
        catch (DikeException error) when (error is not CommandFailedException)
        {
            run.Cluster.Note($"Entry {entry}: {error.Message}");
        }
    }

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        _hasHealed = true;
        _observers!.AreEager = true;
        await CatchUpAsync(run).ConfigureAwait(true);

        // All polls are parked now, so each needs a wake-up.
        await Task.WhenAll(Keys.Select(_ => CallAsync(run))).ConfigureAwait(true);
        await run.RunUntilIdleAsync().ConfigureAwait(true);
        await CatchUpAsync(run).ConfigureAwait(true);
        if (isLast)
        {
            // Every node has restarted by now, so it has the mirror, and has read the parked events from a snapshot.
            await _sorter!.FixAsync().ConfigureAwait(true);
            await CatchUpAsync(run, Mirror.Name).ConfigureAwait(true);
            run.Require(!_audit.Ids.Except(_sorter.Handled).Any(), "The sorter lacks an event that it had parked, or that a rewind had to repeat.");
        }
    }

    private async Task CatchUpAsync(SimulationContext run, string consumer = Archiver.Name)
    {
        int[][] entries = await Task.WhenAll(Keys.Select(key => run.Client.Diary(key).EntriesAsync())).ConfigureAwait(true);
        Dictionary<string, int[]> diaries = Keys.Zip(entries).ToDictionary();
        IEnumerable<string> behind =
            from observer in Observers.Names.Append(consumer)
            from key in Keys
            where _audit.Reached(observer, key) < diaries[key].Length
            select $"{observer} stays at {_audit.Reached(observer, key)} of the {diaries[key].Length} entries of '{key}'.";

        // Well below a poll's deadline, which would hide a lost wake-up.
        for (int look = 0; look < 100 && _audit.Failure is null && behind.Any(); look++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), run.Time).ConfigureAwait(true);
        }

        _audit.Compare(diaries);
        string? failure = _audit.Failure ?? behind.FirstOrDefault();
        run.Require(failure is null, $"{failure}");
        run.Require(_acknowledged.IsSubsetOf(entries.SelectMany(diary => diary)), "An acknowledged entry is missing.");
    }
}
