namespace Dike.Testing.Workloads;

/// <summary>Commands, reads, transactions, timers and deferred replies, while the membership keeps changing.</summary>
internal sealed class MembershipWorkload(int seed) : Workload(seed)
{
    private const string Scratch = "scratch";

    protected override TimeSpan Length => TimeSpan.FromSeconds(12);

    protected override bool ChangesMembership => true;

    protected override bool HasDaybook => SharesLog;

    protected override Task CallAsync(SimulationContext run) => History.CallAsync(run, History.Draw(run, Enum.GetValues<CallKind>()));

    /// <summary>Deletes a ring under transactions that span it. They must stay atomic in the other ring, and leave no lock there.</summary>
    protected override async Task OperateAsync(SimulationContext run)
    {
        if (run.Random.Next(3) > (SharesLog ? 1 : 0))
        {
            return;
        }

        ClusterStatus status = await run.Client.Admin.Cluster.GetStatusAsync().ConfigureAwait(true);
        string ring = run.Random.Next(2) == 0 ? Scratch : "A" + Scratch;
        if (status.Directory.Members.Length >= 3)
        {
            int partitions = SharesLog && run.Random.Next(4) > 0 ? 1 : 2;
            await OrderAsync(run, () => run.Client.Admin.CreateRingAsync(nameof(Logbook), partitions, 3, ring)).ConfigureAwait(true);
            Task writes = Task.WhenAll(
                Enumerable.Range(0, 6).Select(_ => History.CallAsync(run, History.Draw(run, CallKind.Transaction) with { OtherRing = ring })));
            await PauseAsync(run, 400).ConfigureAwait(true);
            await OrderAsync(run, () => run.Client.Admin.Cluster.DeleteRingAsync(ring)).ConfigureAwait(true);
            await writes.ConfigureAwait(true);
        }
    }

    /// <summary>The directory refuses orders while its disks are full.</summary>
    private static Task<bool> OrderAsync(SimulationContext run, Func<Task> order) => RetryAsync(run, async _ =>
    {
        await order().ConfigureAwait(true);
        return true;
    });
}
