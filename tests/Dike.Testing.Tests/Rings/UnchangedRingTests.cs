using Dike.Node.Groups;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Tests.Procedures;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Rings;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>A ring does not pay for the others in its log.</summary>
public sealed class UnchangedRingTests
{
    private const int Keys = 300;
    private const int KeyBytes = 20_000;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Deploy_OfOneClass_DoesNotWriteTheOtherAgain(bool isRolling) => DeployScript.RunAsync(
        3,
        async run =>
        {
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => run.Client.Folio($"k{key}").AddAsync(KeyBytes)));
            await run.WaitAsync(1);
            await Task.WhenAll(run.Nodes.Select(node => node.SnapshotAsync()));
            HashSet<FileContent> before = [.. run.Nodes.SelectMany(SnapshotFilesOf)];
            await run.Client.Folio("k7").AddAsync(1);
            await run.PayAsync(1000);

            await (isRolling ? run.RollAsync<FeeWallet>(run.Nodes) : StopAndStartAsync(run));
            await run.PayAsync(1000);
            await run.WaitAsync(5);

            Assert.Equal(1, run.Switches);
            Assert.InRange(run.Nodes.SelectMany(SnapshotFilesOf).Except(before).Sum(file => file.Length), 1, Keys * KeyBytes / 10);
            await run.StartAsync<FeeWallet>(run.Nodes);
            Assert.Equal(KeyBytes + 1, (await run.Client.Folio("k7", new() { Timeout = TimeSpan.FromMinutes(1) }).TextAsync()).Length);
            await run.Cluster.VerifyReplicasAsync();
        },
        configure: static (_, node) =>
        {
            node.StateMachines.SharesAll = true;
            node.StateMachines.AddRing<Folio>(ring => ring.Partitions = 1);
        });

    [Fact]
    public Task Command_WakesNoOtherRing() => ProcedureCostTests.RunAsync(async (bank, _) =>
    {
        int group = bank.Rings(nameof(Pouch)).First().Description.Group.Value;
        LogCore log = bank.Cluster.LeaderOf(group)!.ReplicaOf(group)!.Log;
        log.Rings.ForEach(ring => ring.IsUnchanged = true);

        await bank.Dike.Pouch("a").AddAsync(1);

        Assert.Equal([nameof(Pouch)], log.Rings.Skip(1).Where(ring => !ring.IsUnchanged).Select(ring => ring.Machine));
    });

    private static IEnumerable<FileContent> SnapshotFilesOf(VirtualNode node) =>
        node.Disk.Paths.Where(path => path.Contains("snapshots", StringComparison.Ordinal)).Select(node.Disk.Find);

    private static async Task StopAndStartAsync(DeployScript run)
    {
        await run.StopAllAsync();
        await run.StartAsync<FeeWallet>(run.Nodes);
        await run.WaitAsync(10);
    }
}
