using Dike.Client;
using Dike.Compatibility;
using Dike.Inspection;
using Dike.Workflows;
using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

internal sealed record Verdict(bool IsGood);

[StateMachine, Awaits<Verdict>]
internal sealed partial class Review
{
    [Command]
    public void Delete(CommandContext context) => context.Forget(dropWork: true);

    [Workflow]
    private static async WorkflowTask Run(WorkflowContext<Review> flow)
    {
        if (!(await flow.Signal<Verdict>()).IsGood)
        {
            flow.Fail("bad");
        }
    }
}

public sealed class WorkflowIndexTests
{
    private const int Keys = 60;

    [Fact]
    public async Task Index_FollowsInstancesOnDisk_AcrossRestarts_AndFromMemory()
    {
        await using var cluster = new NoteCluster(1) { AddMachines = machines => machines.Add<Review>() };
        await cluster.BootstrapAsync(null);
        await cluster.Client.Admin.CreateRingAsync(nameof(Review), partitions: 2, replicas: 1);
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => cluster.Client.Review($"{key}").StartRunAsync()));
        await cluster.Client.Review("0").SignalAsync(new Verdict(IsGood: true));
        await RestartAsync(cluster);
        await AssertListedAsync(cluster, WorkflowPhase.Completed, "0");

        await cluster.Client.Review("1").SignalAsync(new Verdict(IsGood: true));
        await cluster.Client.Review("2").SignalAsync(new Verdict(IsGood: false));
        await cluster.Client.Review("3").CancelAsync();
        await cluster.Client.Review("4").DeleteAsync();
        for (int look = 0; look < 2; look++)
        {
            await AssertListedAsync(cluster, WorkflowPhase.Completed, "0", "1");
            await AssertListedAsync(cluster, WorkflowPhase.Failed, "2");
            await AssertListedAsync(cluster, WorkflowPhase.Cancelled, "3");
            await AssertListedAsync(cluster, WorkflowPhase.Running, [.. Enumerable.Range(5, Keys - 5).Select(key => $"{key}")]);
            await RestartAsync(cluster);
        }

        Assert.NotEmpty(Directory.GetFiles(cluster.Records(0), "*.sst"));
    }

    private static async Task RestartAsync(NoteCluster cluster)
    {
        await cluster.Client.Admin.Cluster.SnapshotAsync();
        await cluster.RestartAsync(0, Small);
    }

    private static async Task AssertListedAsync(NoteCluster cluster, WorkflowPhase phase, params string[] keys)
    {
        await cluster.Client.Review("0").StatusAsync();
        ContractSheet sheet = ToolChannel.Of(cluster.Client.Admin).Contract(nameof(Review))!.Sheet;
        var listing = new WorkflowListing(PublishedCalls.Open(cluster.Client, sheet, "*", new()), sheet, default);

        List<ListedWorkflow> listed = await listing.In(phase).ToListAsync();

        Assert.Equal(keys.Order(), listed.Select(one => one.Key).Order());
        Assert.All(listed, one => Assert.Equal(phase, one.Status.Phase));
        Assert.Equal(listed.Select(one => one.Status.ChangedAt).OrderDescending(), listed.Select(one => one.Status.ChangedAt));
        Assert.Equal(keys.Length, (await listing.CountAsync())[phase]);
    }
}
