using Dike.Testing;
using Xunit;

namespace Post.Tests;

public sealed class QuoteTests
{
    [Fact]
    public async Task Pickup_AfterTheClocksChange_KeepsItsLocalTime()
    {
        var options = new DikeTestClusterOptions();
        options.AddRing<Quote>();
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(options);
        IQuote quote = cluster.Client.Quote("book");
        await quote.OpenAsync(new Parcel(new Address("NL", "Delft"), Speed.Express, 300));

        await quote.ScheduleAsync(new DateTimeOffset(2026, 3, 28, 16, 30, 0, TimeSpan.Zero), "Europe/Amsterdam");
        await cluster.SnapshotAndRestoreAsync();

        Assert.Equal("2026-03-29T17:00:00.0000000+02:00", $"{await quote.NextPickupAsync():O}");
        await cluster.VerifyReplicasAsync();
    }
}
