using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Replicated;

namespace Dike.Testing.Workloads;

/// <summary>
/// Commands crash all their replicas, or some of them, or only their replay, beside other calls. One that never succeeds must be rejected without
/// an operator. None that was rejected may show in the state, and none that was acknowledged may be lost.
/// </summary>
internal sealed class CrashWorkload(int seed) : Workload(seed)
{
    private const string Key = "trap";

    private static readonly DikeCallOptions Patient = new() { MaxWait = TimeSpan.FromMinutes(5) };

    /// <summary>After so long, an operator mends a command that some replica has applied.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly List<int> _acknowledged = [];

    protected override bool ChangesMembership => false;

    protected override bool UpgradesDike => false;

    protected override bool Splits => false;

    protected override TimeSpan Length => TimeSpan.FromSeconds(2);

    protected override DikeTestClusterOptions DrawOptions(int nodes)
    {
        // After a loss of power, a node cannot know what it has applied, and rightly waits for an operator.
        DikeTestClusterOptions options = base.DrawOptions(nodes);
        options.InjectsHardwareFaults = false;
        options.CreateFaults = cluster => new Supervisor(cluster);
        return options;
    }

    protected override void AddMachine(StateMachineCollection machines) => machines.Add<Logbook>().Add<Trap>(ring => ring.Partitions = 1);

    protected override async Task CallAsync(SimulationContext run)
    {
        await History.CallAsync(run, History.Draw(run, CallKind.Transaction, CallKind.Append, CallKind.Append, CallKind.Count)).ConfigureAwait(true);
        await PauseAsync(run, 1500).ConfigureAwait(true);
    }

    protected override async Task OperateAsync(SimulationContext run)
    {
        for (int entry = 1; entry <= 3; entry++)
        {
            await PauseAsync(run, 1500).ConfigureAwait(true);
            await run.Client.Trap(Key, Patient).EnterAsync(-entry, "").ConfigureAwait(true);
            _acknowledged.Add(-entry);
            string fuse = $"{Seed} {SharesLog} {entry}{(run.Random.Next(2) == 0 ? TrapFuses.AtOnce : "")}";
            (int passes, int blows) = (run.Random.Next(3), run.Random.Next(2) == 0 ? int.MaxValue : run.Random.Next(1, 8));
            TrapFuses.Set(fuse, passes, blows);
            Task call = EnterAsync(run, entry, fuse, canSucceed: passes > 0 || blows < int.MaxValue);
            if (passes > 0)
            {
                await MendAsync(run, fuse).ConfigureAwait(true);
            }

            await call.ConfigureAwait(true);
            TrapFuses.Mend(fuse);
        }
    }

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        int[] entries = await RetryAsync(run, _ => run.Client.Trap(Key).EntriesAsync()).ConfigureAwait(true);
        run.Require(
            entries.SequenceEqual(_acknowledged),
            $"The trap has [{string.Join(' ', entries)}], and has acknowledged [{string.Join(' ', _acknowledged)}].");
        await History.CheckAsync(run).ConfigureAwait(true);
    }

    private static async Task MendAsync(SimulationContext run, string fuse)
    {
        // The replicas that have applied the command replay it after this, unless a snapshot has it.
        await PauseAsync(run, 1000).ConfigureAwait(true);
        if (run.Random.Next(2) == 0)
        {
            run.Cluster.Nodes.Where(node => node.Runtime is not null).ToList().ForEach(node => node.Reboot());
        }

        await Task.Delay(Patience, run.Time).ConfigureAwait(true);
        TrapFuses.Mend(fuse);
        for (int look = 0; look < 10 || FindQuarantined(run) is not null; look++)
        {
            run.Require(look < 200, "A retry does not end a quarantine.");
            if (FindQuarantined(run) is { } replica)
            {
                await Task.WhenAny(run.Client.Admin.RetryAsync(replica.Description.Group.Value, replica.Log.Loop.Quarantined.Value))
                    .ConfigureAwait(true);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(500), run.Time).ConfigureAwait(true);
        }
    }

    private static RingCore? FindQuarantined(SimulationContext run) =>
        run.Cluster.Replicas.FirstOrDefault(replica => replica.Machine == nameof(Trap) && replica.Log.Loop.QuarantineReason is not null);

    private async Task EnterAsync(SimulationContext run, int entry, string fuse, bool canSucceed)
    {
        try
        {
            ITrap trap = run.Client.Trap(Key, Patient);
            await (run.Random.Next(2) == 0 ? trap.EnterAsync(entry, fuse) : trap.EnterFirstAsync(Key, entry, fuse)).ConfigureAwait(true);
            run.Require(canSucceed, $"Entry {entry} has succeeded, although no replica can run it.");
            _acknowledged.Add(entry);
        }
        catch (CommandRejectedException error) when (error.RejectionCode == SkippedSlots.UnfinishedCode)
        {
            run.Cluster.Note($"Entry {entry}: {error.Message}");
        }
    }
}
