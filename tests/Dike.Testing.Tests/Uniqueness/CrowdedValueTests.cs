using Dike.Client;
using Dike.Node;
using Dike.Testing.Tests.Deploys;
using Dike.Uniqueness;

namespace Dike.Testing.Tests.Uniqueness;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Values that many keys had before their rule.</summary>
public sealed class CrowdedValueTests
{
    private const int Crowd = 40;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(0)]
    [InlineData(1)]
    public Task Value_IsFreeAsSoonAsItsLastHolderLeaves(int left) => DeployScript.RunAsync(3, async run =>
    {
        IDikeClient dike = run.Client;
        await StartAsync(run, values: 1, Crowd);
        string last = KeysOf(Crowd).Except((await ClaimAsync(run)).Keys).First();
        await Task.WhenAll(KeysOf(Crowd).Except(Enumerable.Repeat(last, left)).Select(key => dike.Badge(key).SetAsync("")));

        Exception? refusal = await Record.ExceptionAsync(() => dike.Badge("new").SetAsync("v0"));

        Assert.Equal(left == 0 ? null : "unique-taken", (refusal as CommandRejectedException)?.RejectionCode ?? refusal?.Message);
        Assert.Equal(left == 0 ? "new" : last, await dike.BadgePartitions().OwnerOfNameAsync("v0"));
    });

    [Fact]
    public Task Transaction_TakesTheValueFromAllItsHolders_ButNotFromOnlyMost() => DeployScript.RunAsync(1, async run =>
    {
        await StartAsync(run, values: 1, Crowd);
        string[] unnamed = [.. KeysOf(Crowd).Except((await ClaimAsync(run)).Keys)];

        await Assert.ThrowsAsync<CommandRejectedException>(() => HandOverAsync(KeysOf(Crowd).Except([unnamed[0]])));
        await HandOverAsync(KeysOf(Crowd));

        Assert.Equal("new", await run.Client.BadgePartitions().OwnerOfNameAsync("v0"));

        Task HandOverAsync(IEnumerable<string> holders) => run.Client.TransactAsync(all =>
        {
            all.Badge("new").Set("v0");
            foreach (string key in holders)
            {
                all.Badge(key).Set("");
            }
        });
    });

    [Fact]
    public Task ClaimWithoutWitnesses_OfAnEarlierRelease_IsTakenAndListed() => DeployScript.RunAsync(1, async run =>
    {
        await StartAsync(run, values: 1, Crowd);
        await run.WaitAsync(1);
        Assert.True(await CallsOf(run).TrySwapAsync(ClaimKey(), (await ClaimAsync(run)).Text, "00000000000000aa"));

        Assert.Equal(Crowd, Assert.Single(await run.Client.BadgePartitions().DuplicatesOfNameAsync().ToListAsync()).Count);
        await Assert.ThrowsAsync<CommandRejectedException>(() => run.Client.Badge("new").SetAsync("v0"));

        Assert.Equal(ValueClaim.Witnesses, (await ClaimAsync(run)).Keys.Length);
    });

    [Fact]
    public Task ListOfDuplicates_ContinuesAfterASplitOfBothRings() => DeployScript.RunAsync(1, async run =>
    {
        const int Pairs = 30;
        IDikeClient dike = run.Client;
        await run.RollAsync(Build<LooseBadge>, run.Nodes);
        await Task.WhenAll(Enumerable.Range(0, 2 * Pairs).Select(number => dike.Badge($"p{number}").SetAsync($"pair {number / 2}")));
        await StartAsync(run, values: 1, Crowd);
        List<int> sizes = [];

        await foreach (IReadOnlyList<string> keys in dike.BadgePartitions().DuplicatesOfNameAsync())
        {
            if (sizes.Count == 0)
            {
                await dike.Admin.Cluster.SplitRingAsync(nameof(Badge), 4);
                await dike.Admin.Cluster.SplitRingAsync(UniqueContract.Name, 4);
            }

            sizes.Add(keys.Count);
        }

        Assert.Equal([.. Enumerable.Repeat(2, Pairs), Crowd], sizes);
    });

    [Fact]
    public Task Purge_RemovesTheClaim_OnceItsRuleIsGone() => DeployScript.RunAsync(1, async run =>
    {
        await StartAsync(run, values: 1, Crowd);
        await run.RollAsync(Build<LooseBadge>, run.Nodes);

        await run.Client.Admin.PurgeAsync();

        Assert.Equal(0, await RegistrySize.OfAsync(run.Client));
    });

    /// <summary>The first row has ten times the crowded values. The others have ten times the holders, in listed and in crowded claims.</summary>
    [SlowTheory]
    [InlineData(6, Crowd, 60, Crowd)]
    [InlineData(20, 3, 20, 30)]
    [InlineData(2, Crowd, 2, 10 * Crowd)]
    public async Task TenTimesTheKeys_AllocateAboutTenTimesAsMuch(int values, int holders, int moreValues, int moreHolders)
    {
        List<(string Step, long Bytes)> small = await MeasureAsync(values, holders);
        List<(string Step, long Bytes)> large = await MeasureAsync(moreValues, moreHolders);

        TestContext.Current.TestOutputHelper!.WriteLine(string.Join('\n', small.Zip(large)));
        Assert.All(small.Zip(large), step => Assert.InRange(step.Second.Bytes, 1, 16 * step.First.Bytes));
    }

    /// <summary>The whole cluster runs on the thread of the script.</summary>
    private static async Task<List<(string, long)>> MeasureAsync(int values, int holders)
    {
        List<(string, long)> costs = [];
        await DeployScript.RunAsync(1, async run =>
        {
            IDikeClient dike = run.Client;
            string[] names = [.. Enumerable.Range(0, values).Select(value => $"v{value}")];
            await StepAsync("backfill", () => StartAsync(run, values, holders));
            await run.WaitAsync(1);
            await StepAsync("audit", () => run.WaitAsync(31));
            await StepAsync("list", async () => Assert.Equal(
                names.Select(_ => holders), await dike.BadgePartitions().DuplicatesOfNameAsync().Select(keys => keys.Count).ToListAsync()));
            await StepAsync("purge", () => dike.Admin.PurgeAsync());
            await EachAsync("look up", names, name => RefusedAsync(dike.BadgePartitions().OwnerOfNameAsync(name)));
            await EachAsync("refuse", names, name => RefusedAsync(dike.Badge("new").SetAsync(name)));
            await EachAsync("clear", KeysOf(values * holders), key => dike.Badge(key).SetAsync(""));
            await EachAsync("take", names, name => dike.Badge(name).SetAsync(name));
        });
        return costs;

        static Task RefusedAsync(Task call) => Assert.ThrowsAsync<CommandRejectedException>(() => call);

        Task EachAsync(string step, IEnumerable<string> items, Func<string, Task> work) => StepAsync(step, async () =>
        {
            foreach (string item in items)
            {
                await work(item);
            }
        });

        async Task StepAsync(string step, Func<Task> work)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            await work();
            costs.Add((step, GC.GetAllocatedBytesForCurrentThread() - before));
        }
    }

    private static IEnumerable<string> KeysOf(int count) => Enumerable.Range(0, count).Select(number => $"k{number}");

    private static UniqueCalls CallsOf(DeployScript run) => new(((DikeClient)run.Client).Shell, TimeSpan.FromSeconds(5), CancellationToken.None);

    private static string ClaimKey() => new ValueName(nameof(Badge), "Name", new UniqueRule("Name", "exact _name:String").HashOf(["v0"])!).Key;

    private static async Task<ValueClaim> ClaimAsync(DeployScript run) => ValueClaim.Parse((await CallsOf(run).OwnerAsync(ClaimKey()))!);

    /// <summary>Gives each of the values "v0", "v1" and so on to so many keys, and then deploys the rule.</summary>
    private static async Task StartAsync(DeployScript run, int values, int holders)
    {
        await run.RollAsync(Build<LooseBadge>, run.Nodes);
        await Task.WhenAll(KeysOf(values * holders).Select((key, number) => run.Client.Badge(key).SetAsync($"v{number % values}")));
        await run.RollAsync(Build<Badge>, run.Nodes);
        Assert.Null(await run.Client.BadgePartitions().OwnerOfNameAsync("free"));
    }

    private static void Build<T>(StateMachineCollection machines)
        where T : class, IStateMachine<T> => machines.Add<Wallet>().AddRing<T>(ring => ring.Partitions = 2)
        .AddUniqueValues(ring => ring.Partitions = 2);
}
