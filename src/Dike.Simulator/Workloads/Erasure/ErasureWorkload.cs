using Dike.Node;

namespace Dike.Testing.Workloads;

/// <summary>Keys come and are erased while an operator purges. No disk may hold one after a purge, and the other keys must lose nothing.</summary>
internal sealed class ErasureWorkload(int seed) : Workload(seed)
{
    private const string Heir = "heir";

    private readonly List<string> _erased = [];
    private readonly List<string> _kept = [];
    private int _keys;

    public override int Acknowledged => _erased.Count + _kept.Count;

    protected override string Machine => nameof(Patient);

    protected override bool UpgradesDike => false;

    protected override void AddMachine(StateMachineCollection machines) => machines.Add<Patient>();

    protected override async Task CallAsync(SimulationContext run)
    {
        // Each key is its own marker.
        string key = $"<patient {++_keys}>";
        string other = $"<visitor {_keys}>";
        await NoteAsync(run, key).ConfigureAwait(true);
        await TransactAsync(run, $"visit {key}", tx => (tx.Patient(other).Note(other), tx.Patient(key).Note(key))).ConfigureAwait(true);
        await PauseAsync(run, 100 * _keys).ConfigureAwait(true);
        int fate = run.Random.Next(3);
        if (fate == 1)
        {
            await RetryAsync(run, _ => UnlessErasedAsync(run.Client.Patient(key, Once("leave")).LeaveAsync(Heir))).ConfigureAwait(true);
        }
        else if (fate == 2)
        {
            await TransactAsync(run, $"leave {key}", tx => (tx.Patient(other).Note(other), tx.Patient(key).Leave(Heir))).ConfigureAwait(true);
        }

        (fate == 0 ? _kept : _erased).Add(key);
    }

    protected override async Task OperateAsync(SimulationContext run)
    {
        for (int round = 0; round < 2; round++)
        {
            await PauseAsync(run, 8000).ConfigureAwait(true);
            try
            {
                await PurgeAsync(run, TimeSpan.FromSeconds(10)).ConfigureAwait(true);
            }
            catch (DikeException error) when (error.IsTransient)
            {
                Log?.Invoke(error.Message);
            }
        }
    }

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        if (!isLast)
        {
            await RetryAsync(run, _ => PurgeAsync(run, TimeSpan.FromMinutes(4))).ConfigureAwait(true);
            return;
        }

        await Task.WhenAll(_kept.Concat(_erased).Select(async key =>
        {
            string expected = _kept.Contains(key) ? key : "";
            string repeated = await NoteAsync(run, key).ConfigureAwait(true);
            (string note, _) = await RetryAsync(run, _ => run.Client.Patient(key).ReadAsync()).ConfigureAwait(true);
            run.Require(repeated == expected && note == expected, $"{key} holds '{note}', and a repeat got '{repeated}'.");
        })).ConfigureAwait(true);
        (_, int coins) = await RetryAsync(run, _ => run.Client.Patient(Heir).ReadAsync()).ConfigureAwait(true);
        run.Require(coins == _erased.Count, $"{_erased.Count} erased keys have sent {coins} coins.");
    }

    private static DikeCallOptions Once(string name) => new() { IdempotencyKey = name };

    private static Task<string> NoteAsync(SimulationContext run, string key) =>
        RetryAsync(run, async _ => await UnlessErasedAsync(run.Client.Patient(key, Once("note")).NoteAsync(key)).ConfigureAwait(true) ?? "");

    private static Task<T?> TransactAsync<T>(SimulationContext run, string name, Func<DikeResultTransaction, T> build) =>
        RetryAsync(run, _ => UnlessErasedAsync(run.Client.TransactAsync(build, Once(name))));

    private static async Task<T?> UnlessErasedAsync<T>(Task<T> call)
    {
        try
        {
            return await call.ConfigureAwait(true);
        }
        catch (ReplyFailedException error) when (error.Outcome == Outcome.Applied)
        {
            return default;
        }
    }

    private async Task<bool> PurgeAsync(SimulationContext run, TimeSpan maxWait)
    {
        string[] erased = [.. _erased];
        await run.Client.Admin.PurgeAsync(maxWait).ConfigureAwait(true);
        var found = run.Cluster.Nodes.ToDictionary(node => node.Name, node => DiskSearch.Find(node, erased).FirstOrDefault());
        Faults.Add("purge");

        // A node that was removed keeps its files.
        foreach (ClusterNode node in (await run.Client.Admin.Cluster.GetStatusAsync().ConfigureAwait(true)).Nodes)
        {
            run.Require(found.GetValueOrDefault(node.Name) is null, $"After a purge, {found.GetValueOrDefault(node.Name)}");
        }

        return true;
    }
}
