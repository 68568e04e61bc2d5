using Dike.Node;

namespace Dike.Release;

/// <summary>Applies the parts of a <see cref="NodeSetup"/> that need the API of release 0.3.</summary>
internal static class ShopNodes
{
    public static void Configure(DikeNodeOptions options, NodeSetup setup)
    {
        if (setup.HasFlag(NodeSetup.KeepsLogTail))
        {
            NodeHost.SetInternal(options, "SavesAtRest", false);
        }

        if (setup.HasFlag(NodeSetup.RocksDb))
        {
            options.UseRocksDb();
        }

        if (setup.HasFlag(NodeSetup.FormerShops))
        {
            options.StateMachines.Add<FormerTill>().Add<FormerFare>();
        }

        if (setup.HasFlag(NodeSetup.Shops))
        {
            options.Services = new Outside();
            options.StateMachines.Add<Shop>(KeepEvents).Add<Till>().Add<Fare>()
                .AddConsumer<Shop, Outside.Ledger>(nameof(Outside.Ledger), WaitLong)
                .AddConsumer<Shop, Outside.Search>(nameof(Outside.Search));
        }
    }

    /// <summary>The stored events are years old.</summary>
    public static void KeepEvents(StateMachineOptions shop) => shop.EventRetention = TimeSpan.FromDays(36_500);

    public static void WaitLong(DikeConsumerOptions consumer) => consumer.Timeout = TimeSpan.FromHours(1);
}
