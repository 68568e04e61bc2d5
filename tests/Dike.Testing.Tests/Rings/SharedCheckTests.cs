using Dike.Testing.Tests.Procedures;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Rings;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class SharedCheckTests
{
    [Fact]
    public Task Check_ComparesASharedLogOnce_AndDoesNotWaitLongForAHaltedReplica() => Bank.RunAsync(
        async bank =>
        {
            int group = bank.Rings(nameof(Pouch)).First().Description.Group.Value;
            VirtualNode follower = bank.Cluster.Nodes.First(node => node != bank.Cluster.LeaderOf(group));
            follower.Shard!.Groups.Find(group)!.Log.Step(static (_, _, _, _) => throw new InvalidOperationException("Halted."), 0, default);
            await bank.PauseAsync(TimeSpan.FromSeconds(2));
            TimeSpan start = bank.Cluster.Loop.Elapsed;

            IReadOnlyList<PartitionCheck> checks = await bank.Dike.Admin.Cluster.CheckAsync();

            PartitionCheck[] shared = [.. checks.Where(check => check.Ring is nameof(Pouch) or nameof(Journal) or nameof(Rack) or nameof(Teller))];
            Assert.Equal(4, shared.Length);
            Assert.Single(shared.SelectMany(check => check.Replicas).Where(row => row.IsCompared).DistinctBy(row => row.Slot));
            Assert.All(shared, check => Assert.Equal(follower.Name, Assert.Single(check.Replicas, row => !row.IsCompared).Node));
            Assert.InRange(bank.Cluster.Loop.Elapsed - start, TimeSpan.Zero, TimeSpan.FromSeconds(5));
        },
        mayHalt: true);
}
