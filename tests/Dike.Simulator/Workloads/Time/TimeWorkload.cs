using System.Globalization;
using Dike.Node;

namespace Dike.Testing.Workloads;

/// <summary>
/// Commands, transactions, messages and timers race with the expiry of their keys. No key may be revived, no cancelled timer may run, no message
/// may arrive before it was sent, and each coin must reach the office once. The hosts have a culture that no handler may see.
/// In odd seeds, no failed timer may be lost, and no key may answer the ticket of another.
/// </summary>
internal sealed class TimeWorkload(int seed) : Workload(seed)
{
    private const int Keys = 8;

    private static readonly string[] Gongs = ["gong 0", "gong 1", "gong 2"];

    private int _certainStrokes;
    private int _lastEntry;
    private int _certainCoins;
    private int _doubtfulCoins;

    public override int Acknowledged => _certainCoins;

    protected override string Machine => nameof(Locker);

    protected override TimeSpan Length => TimeSpan.FromSeconds(5);

    protected override bool UpgradesDike => false;

    private bool HasGongs => Seed % 2 == 1;

    public override async Task RunAsync()
    {
        CultureInfo.CurrentCulture = new CultureInfo("") { NumberFormat = { NumberDecimalSeparator = "," } };
        await base.RunAsync().ConfigureAwait(false);
    }

    protected override void AddMachine(StateMachineCollection machines)
    {
        machines.Add<Locker>();
        if (HasGongs)
        {
            machines.Add<Gong>(ring => ring.Partitions = 2);
        }
    }

    protected override async Task OperateAsync(SimulationContext run)
    {
        for (int round = 0; HasGongs && round < 4; round++)
        {
            string key = Gongs[run.Random.Next(Gongs.Length)];
            try
            {
                await run.Client.Gong(key).WindAsync().ConfigureAwait(true);
                _certainStrokes += Gong.Strokes;
                string answerer = await run.Client.Gong(key).LendAsync(Gongs[run.Random.Next(Gongs.Length)]).ConfigureAwait(true);
                run.Require(answerer == key, $"The key '{answerer}' has answered a ticket of '{key}'.");
            }
            catch (DikeException error) when (error is not CommandFailedException)
            {
                run.Cluster.Note($"{key}: {error.Message}");
            }

            await PauseAsync(run, 800).ConfigureAwait(true);
        }
    }

    protected override async Task CallAsync(SimulationContext run)
    {
        string one = $"locker {run.Random.Next(Keys)}";
        string other = $"locker {run.Random.Next(Keys)}";
        run.Require($"{1.5m}" == "1,5", "The invariant culture has leaked out of a handler.");
        int coins = run.Random.Next(3);
        int entry = _lastEntry += 2;
        try
        {
            await (coins switch
            {
                0 => run.Client.Locker(one).PassAsync(other),
                1 => run.Client.Locker(one).PutAsync(entry),
                _ => run.Client.TransactAsync(transaction =>
                {
                    transaction.Locker(one).Put(entry);
                    transaction.Locker(other).Put(entry + 1);
                }),
            }).ConfigureAwait(true);
            _certainCoins += coins;
        }
        catch (DikeException error) when (error is not CommandFailedException)
        {
            _doubtfulCoins += error.Outcome is Outcome.Unknown or Outcome.Applied ? coins : 0;
        }

        await PauseAsync(run, 400).ConfigureAwait(true);
    }

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        for (int look = 0; run.Cluster.Replicas.Any(IsBusy); look++)
        {
            run.Require(look < 2000, "Keys do not expire, or messages stay pending.");
            await PauseAsync(run, 100).ConfigureAwait(true);
        }

        (int coins, int repeatedIds, string[] faults) = await RetryAsync(run, _ => run.Client.Locker(Locker.Office).ReadAsync()).ConfigureAwait(true);
        run.Require(faults.Length == 0, $"The key {faults.FirstOrDefault()}.");
        run.Require(repeatedIds == 0, $"{repeatedIds} ids were drawn twice.");
        run.Require(
            coins >= _certainCoins && coins <= _certainCoins + _doubtfulCoins,
            $"The office has {coins} coins of {_certainCoins} certain and {_doubtfulCoins} doubtful ones.");
        if (HasGongs && isLast)
        {
            await CheckGongsAsync(run).ConfigureAwait(true);
        }

        static bool IsBusy(Node.Groups.RingCore replica) => replica.Machine == nameof(Locker) && replica.Log.Members.Role == Paxos.ReplicaRole.Voter
            && (replica.AppliedRing.Outbox.HasWork || replica.HasOpenTransactions
                || replica.AppliedRing.States.Keys.Any(key => key != Locker.Office));
    }

    private async Task CheckGongsAsync(SimulationContext run)
    {
        await Task.WhenAll(Gongs.Select(key => run.Client.Gong(key).FixAsync())).ConfigureAwait(true);
        await run.Client.Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters)).ConfigureAwait(true);
        await run.RunUntilIdleAsync().ConfigureAwait(true);

        (int Set, int Struck)[] gongs = await Task.WhenAll(Gongs.Select(key => run.Client.Gong(key).ReadAsync())).ConfigureAwait(true);
        (int set, int struck) = (gongs.Sum(gong => gong.Set), gongs.Sum(gong => gong.Struck));
        run.Require(struck == set && set >= _certainStrokes, $"{struck} of {set} timers have run, of {_certainStrokes} acknowledged ones.");
    }
}
