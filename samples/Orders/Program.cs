using Dike;
using Dike.Node;
using OrderEntry;

DirectoryInfo data = Directory.CreateTempSubdirectory("dike-orders-");
try
{
    var options = new DikeNodeOptions { Node = { Name = "orders", Listen = "127.0.0.1:0", DataDirectory = data.FullName } };
    options.StateMachines.AddOrderEntry();

    // The first call waits for the rings to start, which can take a while on a busy machine.
    options.Client.Timeout = TimeSpan.FromMinutes(1);
    await using DikeNode node = await DikeNode.StartAsync(options);
    var scale = new Scale(Warehouses: 2, Percent: 1);
    await Population.LoadAsync(node.Client, scale);
    Console.WriteLine($"Loaded {scale.Keys} keys.");

    IWarehouse warehouse = node.Client.Warehouse("1");
    try
    {
        await warehouse.NewOrderAsync(district: 3, customer: 7, [new(Item: 42, "1", Quantity: 2), new(Item: 99_999, "1", Quantity: 1)]);
    }
    catch (CommandRejectedException refusal)
    {
        Console.WriteLine($"An order with an unknown item is rejected: {refusal.RejectionCode}");
    }

    (int number, _) = await warehouse.NewOrderAsync(district: 3, customer: 7, [new(Item: 42, "1", Quantity: 2)]);
    Console.WriteLine($"After {scale.Customers} initial orders, the next one gets the number {number}.");

    Terminal[] terminals = [.. Enumerable.Range(0, 32).Select(seed => new Terminal(node.Client, scale, seed))];
    await Task.WhenAll(terminals.Select(async terminal =>
    {
        for (int calls = 0; calls < 100; calls++)
        {
            await terminal.CallAsync();
        }
    }));
    Acknowledged done = Acknowledged.By(terminals);
    Console.WriteLine($"32 callers have placed {done.Orders} orders, and made {done.Payments} payments.");

    IReadOnlyList<string> faults = await Audit.RunAsync(node.Client, scale, done with { Orders = done.Orders + 1 });
    Console.WriteLine(faults.Count == 0 ? "All tables agree." : string.Join('\n', faults));
    return faults.Count == 0 ? 0 : 1;
}
finally
{
    data.Delete(recursive: true);
}
