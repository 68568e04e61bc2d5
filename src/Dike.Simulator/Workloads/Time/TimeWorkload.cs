using System.Globalization;
using Dike.Node;

namespace Dike.Testing.Workloads;

/// <summary>
/// Commands, transactions, messages and timers race with the expiry of their keys. No key may be revived, no cancelled timer may run, no message
/// may arrive before it was sent, and each coin must reach the office once. The hosts have a culture that no handler may see.
/// </summary>
internal sealed class TimeWorkload(int seed) : Workload(seed)
{
    private const int Keys = 8;

    private int _lastEntry;
    private int _certainCoins;
    private int _doubtfulCoins;

    public override int Acknowledged => _certainCoins;

    protected override string Machine => nameof(Locker);

    protected override TimeSpan Length => TimeSpan.FromSeconds(5);

    protected override bool UpgradesDike => false;

    public override async Task RunAsync()
    {
        CultureInfo.CurrentCulture = new CultureInfo("") { NumberFormat = { NumberDecimalSeparator = "," } };
        await base.RunAsync().ConfigureAwait(false);
    }

    protected override void AddMachine(StateMachineCollection machines) => machines.Add<Locker>();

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

        static bool IsBusy(Node.Groups.GroupCore replica) => replica.Machine == nameof(Locker) && replica.Members.Role == Paxos.ReplicaRole.Voter
            && (replica.Applier.Outbox.HasWork || replica.HasOpenTransactions || replica.Applier.States.Keys.Any(key => key != Locker.Office));
    }
}
