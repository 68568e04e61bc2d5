using Dike.Client;
using Dike.Node.Replicated;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Splits;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class ForeignKeyTests
{
    [Theory]
    [InlineData(nameof(Stall.Stamp))]
    [InlineData(nameof(Stall.Stock))]
    public Task Call_ToAnotherPartitionThanItsKeys_IsRefused(string name) => DeployScript.RunAsync(
        1,
        async run =>
        {
            var process = new VirtualProcess("misled", run.Cluster.Loop, run.Cluster.Network);
            ClientShell shell = run.Cluster.CreateShell(process);
            MethodContract method = new MachineType<Stall>().Contract.Methods.Single(one => one.Name == name);
            int home = KeyRing.PartitionOf("key", 2);

            DikeException refusal = await Assert.ThrowsAnyAsync<DikeException>(() => CallAsync(1 - home));

            Assert.Matches($"'key' belongs to partition {home} of ring 'Stall'", refusal.Message);
            Assert.Equal(0, await run.Client.StallPartitions().CountAsync());
            await CallAsync(home);

            async Task CallAsync(int partition)
            {
                var request = new KeyedRequest(nameof(Stall), nameof(Stall), method, Consistency.Linearizable, "key", default, null)
                {
                    Aim = new Aim(null, partition, null),
                    Timeout = TimeSpan.FromSeconds(5),
                };
                await shell.CallAsync(request, CancellationToken.None);
            }
        },
        configure: (_, node) => node.StateMachines.Add<Stall>(ring => ring.Partitions = 2));
}
