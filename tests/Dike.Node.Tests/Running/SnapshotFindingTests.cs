using Dike.Node.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Dike.Node.Tests.Running;

/// <summary>Its export fails while the test says so, as after a change outside a command.</summary>
[StateMachine]
internal sealed partial class Unexportable : ISnapshotState<int>
{
    private int _count;

    public static bool IsBroken { get; set; }

    public int Export() => IsBroken ? throw new FormatException("Spoiled.") : _count;

    public void Import(int snapshot) => _count = snapshot;

    [Command]
    public void Add() => _count++;
}

public sealed class SnapshotFindingTests
{
    [Fact]
    public async Task FailedSnapshot_IsAFinding_UntilOneSucceeds()
    {
        const string Finding = @"Machine Unexportable, partition 0 of ring 'r'.* key 'k' .*FormatException: Spoiled\. ";
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) =>
        {
            options.StateMachines.Add<Unexportable>();

            // From level 4, a group may take its snapshot before the export is broken.
            options.LogAt(3);
        });
        IDikeAdmin admin = cluster.Client.Admin;
        await admin.CreateRingAsync("Unexportable", 1, 1, "r");
        IUnexportable machine = cluster.Client.Unexportable("k", new DikeCallOptions { Ring = "r" });
        await machine.AddAsync();
        Unexportable.IsBroken = true;

        var refusal = await Assert.ThrowsAnyAsync<DikeException>(() => admin.Cluster.SnapshotAsync("r"));

        Assert.Contains("Spoiled", refusal.Message, StringComparison.Ordinal);
        Assert.Matches(Finding, Assert.Single((await admin.GetStatusAsync())[0].Findings));
        await Eventually.TrueAsync(() => Health().Status == HealthStatus.Degraded, "a degraded node");
        Assert.Matches(Finding, Health().Description);

        Unexportable.IsBroken = false;
        await machine.AddAsync();
        await admin.Cluster.SnapshotAsync("r");

        await Eventually.TrueAsync(() => Health().Status == HealthStatus.Healthy, "a healthy node");
        Assert.Empty((await admin.GetStatusAsync())[0].Findings);

        HealthCheckResult Health() => ReadyHealthCheck.Judge(cluster.Nodes[0]);
    }
}
