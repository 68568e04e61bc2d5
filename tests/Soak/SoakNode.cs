using System.Text.Json;
using Dike.Node;
using Shop;

namespace Dike.Soak;

/// <summary>A node and its callers in one process, as in the Shop sample. So a sample covers the client too.</summary>
internal static class SoakNode
{
    private const int Customers = 4;
    private const int Partitions = 4;

    /// <summary>
    /// Prints its address and reads the seeds. Then it answers each <see cref="NodeRequest"/> with a <see cref="Sample"/>.
    /// It ends when standard input closes, so that it never outlives its parent.
    /// </summary>
    public static async Task RunAsync(string directory)
    {
        var listener = DikeListener.Bind("127.0.0.1:0");
        Console.WriteLine(listener.Address);
        string[] seeds = Console.ReadLine()?.Split(' ') ?? throw new EndOfStreamException("The parent has sent no seeds.");
        DikeNode node = await DikeNode.StartAsync(Options(directory, listener, seeds));

        var calls = new ImpatientCalls();
        using var places = new SemaphoreSlim(Customers);
        Task answers = AnswerAsync(node, directory, calls, places);
        Task load = CallAsync(node, calls, places, Array.IndexOf(seeds, listener.Address));

        // The data is about to be deleted, so the node needs no clean stop.
        await await Task.WhenAny(answers, load, node.Completion);
    }

    private static DikeNodeOptions Options(string directory, DikeListener listener, string[] seeds)
    {
        var options = new DikeNodeOptions
        {
            Node = { Name = Path.GetFileName(directory), DataDirectory = directory, Listener = listener },

            // Only the calls that are meant to time out may do so, however busy the computer is.
            Client = { Timeout = TimeSpan.FromMinutes(1) },

            // The least that is allowed, so that idempotency keys come and go within the run.
            Limits = { IdempotencyRetention = TimeSpan.FromMinutes(1) },
            Services = new InstantProviders(),
        };
        foreach (string seed in seeds)
        {
            options.Cluster.Seeds.Add(seed);
        }

        options.StateMachines.Add<Tenant>(Ring).Add<Invoice>(Ring).Add<Product>(Ring).Add<Order>(Ring).Add<Session>(Ring).AddUniqueValues(Ring);
        return options;

        static void Ring(StateMachineOptions ring) => ring.Partitions = Partitions;
    }

    /// <summary>Ends only if a customer gets an error or a wrong answer.</summary>
    private static async Task CallAsync(DikeNode node, ImpatientCalls calls, SemaphoreSlim places, int number)
    {
        await node.Ready;
        IEnumerable<Task> customers =
            from id in Enumerable.Range(number * Customers, Customers)
            select new Customer(node.Client, calls, $"customer-{id}", seed: id).RunAsync(places);
        await await Task.WhenAny(customers);
    }

    private static async Task AnswerAsync(DikeNode node, string directory, ImpatientCalls calls, SemaphoreSlim places)
    {
        // Reading the console blocks, which must not take a thread from the node's pool.
        while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } line)
        {
            switch (Enum.Parse<NodeRequest>(line))
            {
                case NodeRequest.Pause:
                    await Task.WhenAll(Enumerable.Range(0, Customers).Select(_ => places.WaitAsync()));
                    break;
                case NodeRequest.Purge:
                    await node.Client.Admin.PurgeAsync();
                    break;
                case NodeRequest.Resume:
                    places.Release(Customers);
                    break;
            }

            long erasedKeyBytes = node.Monitor.Replicas?.ErasedKeyBytes ?? 0;
            Console.WriteLine(JsonSerializer.Serialize(Sample.Take(directory, calls, erasedKeyBytes)));
        }
    }
}
