using Dike.Node.Tests.Running;

namespace Dike.Node.Tests.Promises;

/// <summary>A key of one ring, and its sights in the order of its commands.</summary>
internal sealed record Testimony(string Ring, string Key, Sight[] Sights);

/// <summary>Collects what the keys of a test have seen, and compares it across them.</summary>
internal static class Evidence
{
    /// <summary>Waits until a test's keys in both rings have had so many commands, and fails if they have had more.</summary>
    public static async Task<Testimony[]> TestimoniesAsync(this IDikeClient dike, string test, int commands)
    {
        (string Ring, string Key)[] keys = KeysOfBothRings(test);
        await Eventually.GetAsync(CountAsync, count => count >= commands, $"{commands} commands of '{test}'");
        Testimony[] all = await Task.WhenAll(keys.Select(async one => new Testimony(one.Ring, one.Key, await WitnessOf(one).SightsAsync())));
        Assert.Equal(commands, all.Sum(one => one.Sights.Length));
        return all;

        IWitness WitnessOf((string Ring, string Key) one) => dike.Witness(one.Key, new() { Ring = one.Ring });

        async Task<int> CountAsync() => (await Task.WhenAll(keys.Select(one => WitnessOf(one).GlanceAsync()))).Sum(glance => glance.Commands);
    }

    /// <inheritdoc cref="TestimoniesAsync"/>
    public static async Task<Sight[]> SightsAsync(this IDikeClient dike, string test, int commands) =>
        [.. (await dike.TestimoniesAsync(test, commands)).SelectMany(one => one.Sights)];

    /// <summary>The sights of each key of a test, once all its timers up to a time have had their turn. Timers fire oldest first.</summary>
    public static Task<Sight[][]> SightsAfterTimersAsync(this IDikeClient dike, string test, DateTimeOffset time) =>
        Task.WhenAll(KeysOfBothRings(test).Select(async one =>
        {
            IWitness witness = dike.Witness(one.Key, new() { Ring = one.Ring });
            await witness.LookAtAsync(time.AddTicks(1), "");
            return await Eventually.GetAsync(() => witness.SightsAsync(), all => all.Any(sight => sight.NotBefore > time), "the last timer");
        }));

    /// <summary>Requires that only so many calls of <see cref="Witness.LeaveEverything"/> have left anything, and that those succeeded.</summary>
    public static async Task RequireOnlySuccessesAsync(this PromiseCluster cluster, string test, int successes)
    {
        Sight[] sights = await cluster.Client.SightsAsync(test, Witness.SightsOfEverything * successes);
        RequireAll("only a success leaves work", sights, sight => sight.Note is not (nameof(Conduct.Reject) or nameof(Conduct.Throw)));
        Assert.Equal(successes, cluster.Outside.VisitsOf(test).DistinctBy(visit => visit.Id).Count());
        Assert.Equal(successes, (await cluster.Client.EventsAsync(test)).Length);
    }

    /// <summary>The events of a test's keys in both rings, from the feeds.</summary>
    public static async Task<DikeEvent[]> EventsAsync(this IDikeClient dike, string test)
    {
        List<DikeEvent>[] rings = await Task.WhenAll(
            PromiseCluster.Rings.Select(ring => dike.WitnessEvents(new DikeCallOptions { Ring = ring }).ReadHistoryAsync().ToListAsync().AsTask()));
        return [.. rings.SelectMany(events => events).Where(one => Outside.IsOf(test, one.Key))];
    }

    /// <summary>The numbers of the calls that have run on a test's wallets.</summary>
    public static async Task<int[]> CallsAsync(this IDikeClient dike, string test) =>
        [.. (await Task.WhenAll(PromiseCluster.KeysOf(test).Select(key => dike.Wallet(key).CallsAsync()))).SelectMany(calls => calls).Order()];

    public static void RequireUnique<T>(string what, IEnumerable<T> values)
    {
        T[] all = [.. values];
        Assert.NotEmpty(all);
        int repeats = all.Length - all.Distinct().Count();
        Assert.True(repeats == 0, $"{repeats} of {all.Length} {what} repeat.");
    }

    public static void RequireUnique(IReadOnlyCollection<Draw> draws)
    {
        RequireUnique("GUIDs", draws.SelectMany(draw => (Guid[])[draw.First, draw.Second]));
        RequireUnique("random numbers", draws.Select(draw => draw.Number));
    }

    /// <summary>Unlike <c>Assert.All</c>, it reports thousands of failures in one line.</summary>
    public static void RequireAll<T>(string promise, IEnumerable<T> cases, Func<T, bool> holds)
    {
        T[] all = [.. cases];
        Assert.NotEmpty(all);
        T[] broken = [.. all.Where(one => !holds(one))];
        Assert.True(broken.Length == 0, $"'{promise}' fails in {broken.Length} of {all.Length} cases, such as {broken.FirstOrDefault()}.");
    }

    /// <summary>Each value with the one after it.</summary>
    public static IEnumerable<(T Earlier, T Later)> Neighbours<T>(this IReadOnlyCollection<T> values) => values.Zip(values.Skip(1));

    private static (string Ring, string Key)[] KeysOfBothRings(string test) =>
        [.. PromiseCluster.Rings.SelectMany(_ => PromiseCluster.KeysOf(test), (ring, key) => (ring, key))];
}
