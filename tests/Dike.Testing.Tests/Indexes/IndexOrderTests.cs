#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Indexes;

/// <summary>A look-up compares values as .NET does.</summary>
public sealed class IndexOrderTests : IAsyncLifetime
{
    private const int Keys = 20;

    private DikeTestCluster _cluster = null!;

    private ISamplePartitions All => _cluster.Client.SamplePartitions();

    public async ValueTask InitializeAsync() =>
        _cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<Sample>(ring => ring.Partitions = 2));

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [SlowFact]
    public async Task Numbers_SortByValue()
    {
        await CheckAsync(All.Flag(), All.Flag, value => new(Flag: value), true, false);
        await CheckAsync<short>(All.Small(), All.Small, value => new(Small: value), short.MaxValue, -1, 0, 255, 256, short.MinValue);
        await CheckAsync(All.Large(), All.Large, value => new(Large: value), long.MaxValue, -1, 0, 1L << 32, long.MinValue);
        await CheckAsync<ulong>(All.Unsigned(), All.Unsigned, value => new(Unsigned: value), ulong.MaxValue, 0, 1UL << 63, 1);
        await CheckAsync(All.Huge(), All.Huge, value => new(Huge: value), Int128.MaxValue, -1, 0, Int128.MinValue);
        await CheckAsync(All.Rough(), All.Rough, value => new(Rough: value), Half.MaxValue, Half.NaN, Half.Epsilon, Half.NegativeOne);
        await CheckAsync(All.Single(), All.Single, value => new(Single: value), 0.1f, -0f, 0f, float.MinValue, float.NaN);
        await CheckAsync(
            All.Real(), All.Real, value => new(Real: value),
            0.1 + 0.2, 0.3, -0d, 0, -1, -2, double.NaN, double.NegativeInfinity, double.PositiveInfinity, double.Epsilon, -double.Epsilon);
        await CheckAsync(
            All.Money(), All.Money, value => new(Money: value),
            1.5m, 1.50m, 10, 9.99m, -1.5m, -1.500m, -1.49m, -1, -2, 0, decimal.Negate(0.0m), 1e-28m, -1e-28m, decimal.MaxValue, decimal.MinValue);
    }

    [SlowFact]
    public async Task Times_SortByTheirInstant()
    {
        var noon = new DateTimeOffset(2025, 1, 1, 12, 0, 0, TimeSpan.Zero);
        await CheckAsync(
            All.Instant(), All.Instant, value => new(Instant: value),
            noon, noon.ToOffset(TimeSpan.FromHours(9)), noon.AddTicks(1).ToOffset(TimeSpan.FromHours(-8)), default, DateTimeOffset.MaxValue);
        await CheckAsync(All.Time(), All.Time, value => new(Time: value), noon.UtcDateTime, noon.DateTime, default, DateTime.MaxValue);
        await CheckAsync(All.Day(), All.Day, value => new(Day: value), DateOnly.MaxValue, new(2025, 1, 1), default);
        await CheckAsync(All.Clock(), All.Clock, value => new(Clock: value), TimeOnly.MaxValue, new(1L), new(12, 0), default);
        await CheckAsync(All.Span(), All.Span, value => new(Span: value), TimeSpan.MaxValue, new(-1), new(1), TimeSpan.MinValue);
        Assert.Matches("kind Local", Assert.Throws<ArgumentException>(() => All.Time(new DateTime(1, DateTimeKind.Local))).Message);
    }

    [SlowFact]
    public async Task StringsAndIds_SortOrdinally()
    {
        var random = new Random(1);
        await CheckAsync(All.Letter(), All.Letter, value => new(Letter: value), 'a', '\0', '\uffff', '\ud800');
        await CheckAsync(All.Id(), All.Id, value => new(Id: value), [.. new int[Keys].Select(_ => new Guid(random.GetItems<byte>([0, 255], 16)))]);
        await CheckAsync(
            All.Text(), All.Text, value => new(Text: value),
            "", "a", "a\0", "a\0b", "a\u0001", "a\u0002", "A", "ab", "\u007f", "\u0080", "ÿ", "Ā", "\u3fff", "\u4000", "😀", "\ud83d", "\uffff");
    }

    [Fact]
    public async Task LongStrings_AreFoundExactly_AndCannotBeBounds()
    {
        string start = new('語', 512);
        string[] texts = [start[1..], start, start + "a", start + "b", start + new string('c', 100_000)];
        await Task.WhenAll(texts.Select((text, key) => _cluster.Client.Sample($"{key}").SetAsync(new(Text: text))));

        foreach ((int key, string text) in texts.Index())
        {
            Assert.Equal([$"{key}"], await All.Text(text).KeysAsync().ToListAsync());
        }

        Assert.Equal(3, await All.Text().After(start).CountAsync());
        Assert.Matches("at most 512", Assert.Throws<ArgumentException>(() => All.Text().From(texts[2])).Message);
    }

    private async Task CheckAsync<T>(
        ISamplePartitions.IRange<T> range, Func<T, ISamplePartitions.IMatches> equal, Func<T, Scalars> state, params T[] values)
        where T : notnull
    {
        IComparer<T> order = StringComparer.Ordinal as IComparer<T> ?? Comparer<T>.Default;
        (string Key, T Value)[] rows = [.. Enumerable.Range(0, Keys).Select(key => ($"{key:00}", values[key % values.Length]))];
        await Task.WhenAll(rows.Select(row => _cluster.Client.Sample(row.Key).SetAsync(state(row.Value))));
        Assert.Equal(
            rows.CountBy(row => row.Value).OrderBy(one => one.Key, order).Select(one => new DikeValueCount<T>(one.Key, one.Value)),
            (await range.DistinctAsync()).Items);
        foreach (T value in values)
        {
            await AssertAsync(equal(value), 0);
            await AssertAsync(range.From(value), 0, 1);
            await AssertAsync(range.After(value), 1);
            await AssertAsync(range.UpTo(value), -1, 0);
            await AssertAsync(range.Before(value), -1);

            async Task AssertAsync(ISamplePartitions.IMatches lookup, params int[] signs) => Assert.Equal(
                rows.Where(row => signs.Contains(Math.Sign(order.Compare(row.Value, value)))).OrderBy(row => row.Value, order).Select(row => row.Key),
                await lookup.KeysAsync().ToListAsync());
        }
    }
}
