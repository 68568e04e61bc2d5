namespace Dike.Node.Tests.Running;

public sealed class OwnClientTests
{
    private const int AdminAction = 2713;

    [Fact]
    public async Task Client_OfTheNodeItself_UsesNoSocketButPassesTheAuthorizer()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);

        await cluster.Client.Admin.CreateRingAsync(nameof(Tally), 1, 1, cancellationToken: TestContext.Current.CancellationToken);

        Assert.Equal(5, await cluster.Client.Tally("a").AddAsync(5, TestContext.Current.CancellationToken));
        Assert.Contains(
            cluster.Logs[0].Lines,
            line => line.EventId == AdminAction && line.Text.Contains("at this process requests CreateRing", StringComparison.Ordinal));
    }
}
