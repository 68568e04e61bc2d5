using System.Net;
using Dike;
using Dike.Node.Tests.Running;

[assembly: SurrogateConverter(typeof(AddressConverter))]

namespace Dike.Node.Tests.Running;

/// <summary>The scope of an address is not in its bytes.</summary>
internal sealed class AddressConverter : ISurrogateConverter<IPAddress, byte[]>
{
    public static byte[] ToSurrogate(IPAddress value) => value.GetAddressBytes();

    public static IPAddress FromSurrogate(byte[] surrogate) => new(surrogate);
}

[StateMachine]
internal sealed partial class Blocklist
{
    private readonly HashSet<IPAddress> _blocked = [];

    [Command]
    public bool Block(IPAddress address) => _blocked.Add(address);

    [Command]
    public void BlockScoped() => _blocked.Add(new IPAddress(new byte[16], scopeid: 7));

    [Query]
    public HashSet<IPAddress> All() => _blocked;
}

/// <summary>A converted type as argument, result and state, on replicas that have run every command and on one that was restored.</summary>
public sealed class ConverterTests
{
    [Fact]
    public async Task ConvertedValues_OneReplicaIsRestored_AllAgreeAlsoOnWhatCannotBeConverted()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, static (_, options) =>
        {
            options.StateMachines.Add<Blocklist>();
            options.SnapshotEverySlots = 2;
        });
        await cluster.Client.Admin.CreateRingAsync("Blocklist", 1, 3);
        IBlocklist list = cluster.Client.Blocklist("k");
        IPAddress[] addresses = [IPAddress.Loopback, IPAddress.IPv6Loopback, IPAddress.Broadcast];
        foreach (IPAddress address in addresses)
        {
            Assert.True(await list.BlockAsync(address));
        }

        await cluster.StopNodeAsync(2);
        await cluster.StartAllAsync();

        Assert.False(await list.BlockAsync(IPAddress.Parse("::1")));
        await Assert.ThrowsAsync<CommandFailedException>(() => list.BlockScopedAsync());
        Assert.Equal(addresses.ToHashSet(), await list.AllAsync());
        await cluster.RequireEqualReplicasAsync("the restart", "Blocklist");
    }
}
