using Dike;
using Dike.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Shop.Tests;

public sealed class SimulationTests
{
    private const int Orders = 30;

    [SlowFact]
    public Task StockMoneyAndParcels_AddUp_DespiteCancelsAndFaults() => DikeSimulation.RunAsync(
        ShopTest.Machines(),
        seeds: Tier.Pick(quick: 1, full: 10),
        workload: OrderAndCancelAsync,
        invariant: async (run, providers) =>
        {
            long shipped = await run.Client.OrderPartitions().ByStatus(OrderStatus.Shipped).CountAsync();
            Assert.Equal(Orders - shipped, await run.Client.OrderPartitions().ByStatus(OrderStatus.Cancelled).CountAsync());
            Assert.Equal(Orders - shipped, (await run.Client.Product("desk").ReadAsync()).InStock);
            Assert.Equal((shipped, shipped * 100), (providers.Parcels.Count, providers.Revenue));
        });

    private static async Task<FakeProviders> OrderAndCancelAsync(SimulationContext run)
    {
        var providers = new FakeProviders();
        run.Services = providers.AddTo(new ServiceCollection()).BuildServiceProvider();
        await run.Client.Tenant("t").SignUpAsync("t@example.org");
        await run.Client.Product("desk").RestockAsync("Desk", 100, Orders);
        for (int number = 0; number < Orders; number++)
        {
            IOrder order = run.Client.Order($"t:{number}");
            await order.PlaceAsync("t", "desk", 1);

            // Reads take time, so the cancel meets a different step each time.
            for (int reads = run.Random.Next(8); reads > 0; reads--)
            {
                await order.ReadAsync();
            }

            Assert.True(await Record.ExceptionAsync(() => order.CancelAsync()) is null or CommandRejectedException { RejectionCode: "ended" });
        }

        return providers;
    }
}
