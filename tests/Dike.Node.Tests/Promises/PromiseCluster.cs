using Dike.Node.Tests.Running;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.Node.Tests.Promises;

/// <summary>The tests share one cluster and keep both cores busy, so they run alone. Each test has keys of its own.</summary>
[CollectionDefinition(nameof(PromiseCluster), DisableParallelization = true)]
public sealed class PromiseSuite : ICollectionFixture<PromiseCluster>;

/// <summary>
/// Three real nodes and the callers that load them. Groups share turns of the event loop here, and calls share batches, as in production.
/// </summary>
public sealed class PromiseCluster : IAsyncLifetime
{
    public const int Callers = 32;
    public const int Partitions = 4;

    /// <summary>A prime, so that no caller keeps to its own keys.</summary>
    public const int Keys = 61;

    /// <summary>The two rings of <see cref="Witness"/>.</summary>
    public static readonly string[] Rings = [nameof(Witness), "OtherWitness"];

    private readonly ServiceProvider _services;

    public PromiseCluster() =>
        _services = new ServiceCollection().AddSingleton(Outside).AddScoped<ScopedService>().BuildServiceProvider(validateScopes: true);

    /// <summary>How many calls a test makes.</summary>
    public static int Calls { get; } = Tier.Current switch
    {
        Tiers.Quick => 768,
        Tiers.Standard => 2_048,
        Tiers.Full => 8_192,
    };

    /// <summary>For calls that start much more work, such as a workflow. They still reach every key.</summary>
    public static int FewCalls { get; } = Math.Max(128, Calls / 8);

    public Outside Outside { get; } = new();

    public IDikeClient Client => Nodes.Client;

    internal TestCluster Nodes { get; private set; } = null!;

    /// <summary>The key of a call. Each partition gets several keys, and each key several callers.</summary>
    public static string KeyOf(string test, int call) => $"{test}/{call / 2 % Keys}";

    public static string[] KeysOf(string test) => [.. Enumerable.Range(0, Keys).Select(key => $"{test}/{key}")];

    /// <summary>Neighbouring calls go to the same key of different rings.</summary>
    public static DikeCallOptions RingOf(int call) => new() { Ring = Rings[call % 2] };

    /// <summary>Locks a key of both rings for a moment, so that its timers and messages have to wait. It leaves no sight.</summary>
    public static Task LockAsync(IDikeClient dike, string key) =>
        dike.TransactAsync(tx => Array.ForEach(Rings, ring => tx.Witness(key, ring).Join("")));

    public async ValueTask InitializeAsync()
    {
        Nodes = await TestCluster.StartAsync(3, Configure);
        await Client.Admin.CreateRingAsync(nameof(Witness), Partitions, replicas: 3, Rings[1]);
        await Task.WhenAll(Rings.Select(ring => Client.WitnessPartitions(new() { Ring = ring }).CountAsync()));
    }

    /// <summary>The client of a node. Consecutive numbers give different nodes.</summary>
    public IDikeClient ClientOf(int number) => Nodes.Nodes[number % Nodes.Nodes.Length]!.Client;

    /// <summary>Both rings map a key to the same partition.</summary>
    public async Task<RingRoute> RouteAsync() => (await Client.Admin.GetRoutingTableAsync()).Rings.First(ring => ring.Name == Rings[0]);

    /// <summary>Makes numbered calls from all callers at once. A caller makes its calls one after another.</summary>
    public async Task<T[]> CallAsync<T>(int calls, Func<IDikeClient, int, Task<T>> call)
    {
        var results = new T[calls];
        await CallAsync(calls, async (dike, number) => { results[number] = await call(dike, number); });
        return results;
    }

    /// <inheritdoc cref="CallAsync{T}"/>
    public Task CallAsync(int calls, Func<IDikeClient, int, Task> call) => Task.WhenAll(Enumerable.Range(0, Callers).Select(
        caller => Task.Run(async () =>
        {
            for (int number = caller; number < calls; number += Callers)
            {
                await call(ClientOf(caller), number);
            }
        })));

    /// <summary>Restores a backup into a new cluster of one node.</summary>
    internal async Task<TestCluster> RestoreAsync(byte[] backup)
    {
        TestCluster restored = await TestCluster.StartAsync(1, Configure);
        try
        {
            await DikeBackup.RestoreAsync(restored.Client, new MemoryStream(backup), new RestoreOptions { Replicas = 1 });
            return restored;
        }
        catch
        {
            await restored.DisposeAsync();
            throw;
        }
    }

    public async Task<byte[]> BackUpAsync()
    {
        using var file = new MemoryStream();
        await DikeBackup.CreateAsync(Client, file);
        return file.ToArray();
    }

    public async ValueTask DisposeAsync()
    {
        await Nodes.DisposeAsync();
        await _services.DisposeAsync();
    }

    private void Configure(int index, DikeNodeOptions options)
    {
        options.Services = _services;
        options.StateMachines
            .Add<Witness>(ring => ring.Partitions = Partitions)
            .Add<Wallet>(ring => ring.Partitions = Partitions)
            .Add<Diary>(ring => ring.Partitions = 1)
            .Add<Errand>(ring => ring.Partitions = Partitions)
            .AddUniqueValues(ring => ring.Partitions = Partitions)
            .AddConsumer<Witness, Listener>("listener", consumer => consumer.MaxRetryDelay = TimeSpan.FromMilliseconds(10));
    }
}
