using Dike.Node;

namespace Dike.Testing.Workloads;

/// <summary>
/// Keys come and are erased while an operator purges. No disk may hold one after a purge, no late request may bring one back, and the other
/// keys must lose nothing. No deletion may drop a timer unless it says so.
/// </summary>
internal sealed class ErasureWorkload(int seed) : Workload(seed)
{
    private const string Heir = "heir";

    private readonly List<string> _erased = [];
    private readonly List<string> _kept = [];
    private readonly List<string> _visited = [];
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
        if (fate == 0)
        {
            await RequireOwedAsync(run, key, () => run.Client.Patient(key).SlipAsync()).ConfigureAwait(true);
            await RequireOwedAsync(run, key, () => run.Client.TransactAsync(tx =>
            {
                tx.Patient(other).Inherit();
                tx.Patient($"twin of {key}").Note("");
                tx.Patient($"twin of {key}").Slip();
            })).ConfigureAwait(true);
        }
        else if (fate == 1)
        {
            await RetryAsync(run, _ => UnlessErasedAsync(run.Client.Patient(key, Once("leave")).LeaveAsync(Heir))).ConfigureAwait(true);
        }
        else
        {
            await TransactAsync(run, $"leave {key}", tx => (tx.Patient(other).Note(other), tx.Patient(key).Leave(Heir))).ConfigureAwait(true);
        }

        (fate == 0 ? _kept : _erased).Add(key);
        if (run.Random.Next(3) == 0)
        {
            await EraseDuringVisitsAsync(run, $"guest {++_keys}").ConfigureAwait(true);
        }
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
        await Task.WhenAll(_visited.Select(key => VisitErasedAsync(run, key, number: 3))).ConfigureAwait(true);
        int coins = await CoinsAsync(run, Heir).ConfigureAwait(true);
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

    private static async Task RequireOwedAsync(SimulationContext run, string key, Func<Task> delete)
    {
        bool isRejected = await RetryAsync(run, async _ =>
        {
            try
            {
                await delete().ConfigureAwait(true);
                return false;
            }
            catch (CommandRejectedException refusal) when (refusal.RejectionCode == ErasureCodes.OwedWork)
            {
                return true;
            }
        }).ConfigureAwait(true);
        run.Require(isRejected, $"A deletion has dropped a timer of {key}, or of its twin.");
    }

    private static async Task<int> CoinsAsync(SimulationContext run, string key) =>
        (await RetryAsync(run, _ => run.Client.Patient(key).ReadAsync()).ConfigureAwait(true)).Coins;

    private static Task<bool> VisitAsync(SimulationContext run, string key, int number) => RetryAsync(run, async _ =>
    {
        await run.Client.Patient($"visitor of {key}", Once($"visit {number}")).VisitAsync(key).ConfigureAwait(true);
        return true;
    });

    /// <summary>Sends the visitor's next request, and waits for its reply.</summary>
    private static async Task VisitErasedAsync(SimulationContext run, string key, int number)
    {
        await VisitAsync(run, key, number).ConfigureAwait(true);
        for (int look = 0; await CoinsAsync(run, $"visitor of {key}").ConfigureAwait(true) < number; look++)
        {
            run.Require(look < 2000, $"Request {number} to {key} has no reply.");
            await PauseAsync(run, 200).ConfigureAwait(true);
        }

        run.Require(await CoinsAsync(run, key).ConfigureAwait(true) == 0, $"A late request has brought back {key}.");
    }

    /// <summary>One request races the erasure, and one follows it. They may write the key after a purge, so no purge looks for it.</summary>
    private async Task EraseDuringVisitsAsync(SimulationContext run, string key)
    {
        await VisitAsync(run, key, number: 1).ConfigureAwait(true);
        await TransactAsync(run, $"leave {key}", tx => (tx.Patient("ward").Note(""), tx.Patient(key).Leave("ward"))).ConfigureAwait(true);
        await VisitErasedAsync(run, key, number: 2).ConfigureAwait(true);
        _visited.Add(key);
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
