using System.Globalization;
using Dike;
using Dike.Node;
using Library;

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.GetCultureInfo(args[0]);
var options = new DikeNodeOptions { Node = { Name = "dike-0", Listen = "127.0.0.1:0", DataDirectory = Path.GetFullPath(args[0]) }, Client = { Timeout = TimeSpan.FromMinutes(1) } };
options.StateMachines.Add<Shelf>();
DikeNode node = await DikeNode.StartAsync(options).ConfigureAwait(false);
await using (node.ConfigureAwait(false))
{
    await node.Client.Admin.CreateRingAsync("Shelf", partitions: 1, replicas: 1).ConfigureAwait(false);
    foreach (string title in args[1..])
    {
        await Shelf.Of(node.Client).PutAsync(book: new Book(title, title.Length)).ConfigureAwait(false);
    }

    ReplicaResult<IMedium[]> all = (await node.Client.ShelfReplicas("first").AllAsync().ConfigureAwait(false))[0];
    Console.WriteLine($"{all.Value.Length} books, {all.Value.Sum(medium => medium.Pages)} pages, {all.StateHash}");
}
