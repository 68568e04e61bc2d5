using Dike.Client;

namespace Dike.Tests.Client;

public sealed class DikeClientOptionsTests
{
    [Fact]
    public async Task ConnectAsync_OptionOutOfRange_NamesItItsValueAndTheFix()
    {
        await AssertRefusedAsync(new() { Timeout = TimeSpan.Zero }, "Timeout is 00:00:00: give more than zero and at most 01:00:00");
        await AssertRefusedAsync(new() { Timeout = TimeSpan.FromHours(2) }, "Timeout is 02:00:00");
        await AssertRefusedAsync(new() { MaxInFlight = 0 }, "MaxInFlight is 0: give 1 to 1048576");
        await AssertRefusedAsync(new() { MaxQueuedBytes = -1 }, "MaxQueuedBytes is -1: give 0 to 1073741824");
        await AssertRefusedAsync(new() { MaxFrameBytes = 1023 }, "MaxFrameBytes is 1023: give 1024 to 268435456");
        await AssertRefusedAsync(new() { MaxFrameBytes = (256 << 20) + 1 }, "MaxFrameBytes is 268435457");
        await AssertRefusedAsync(new() { ClusterName = new string('c', 257) }, "ClusterName is 'ccc");
        await AssertRefusedAsync(new() { LoggerFactory = null! }, "LoggerFactory and TimeProvider is null");
    }

    [Theory]
    [InlineData("host:")]
    [InlineData("host:0")]
    [InlineData("host:70000")]
    [InlineData("")]
    public async Task ConnectAsync_BadEndpoint_NamesIt(string endpoint)
    {
        DikeConfigurationException e = await Assert.ThrowsAsync<DikeConfigurationException>(() => DikeClient.ConnectAsync([endpoint]));
        Assert.Contains($"Endpoints is '{endpoint}': give host:port", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Check_ListsSchemesAndMissingPorts_GiveEachEndpointOnce() =>
        Assert.Equal("a:7400 b:2 [::1]:7400", string.Join(' ', ClientSettings.Check(["a, tcp://b:2 [::1]", "A:7400"], new()).Endpoints));

    [Fact]
    public void Check_SeveralWrongOptions_ReportsAll()
    {
        var error = Assert.Throws<DikeConfigurationException>(() => ClientSettings.Check(["a,7400", null!], new() { MaxInFlight = 0 }));

        Assert.Equal(3, error.Message.Split(Environment.NewLine).Length);
        Assert.Contains("'a,7400', where '7400' is invalid", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ConnectAsync_NoEndpoints_SaysWhatIsMissing()
    {
        DikeConfigurationException e = await Assert.ThrowsAsync<DikeConfigurationException>(() => DikeClient.ConnectAsync([]));
        Assert.Contains("at least one node", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Get_BadKeyOrOptions_ThrowsBeforeAnythingIsSent()
    {
        await using DikeClient client = DikeClient.Create(["127.0.0.1:1"], null);

        Assert.Contains("must not be empty", Assert.Throws<ArgumentException>(() => client.Get(CounterContract.Contract, "")).Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentNullException>(() => client.Get(CounterContract.Contract, null!));
        Assert.Throws<ArgumentOutOfRangeException>(() => client.Get(CounterContract.Contract, "k", new DikeCallOptions { Timeout = TimeSpan.Zero }));
        Assert.Throws<ArgumentOutOfRangeException>(() => client.Get(CounterContract.Contract, "k", new DikeCallOptions { MaxStaleness = TimeSpan.FromTicks(1) }));
        Assert.Contains("0-0-0", Assert.Throws<ArgumentException>(
            () => client.Get(CounterContract.Contract, "k", new DikeCallOptions { CommandId = CommandId.None })).Message.Replace("0000000000000000", "0", StringComparison.Ordinal), StringComparison.Ordinal);
    }

    private static async Task AssertRefusedAsync(DikeClientOptions options, string expected)
    {
        DikeConfigurationException e = await Assert.ThrowsAsync<DikeConfigurationException>(() => DikeClient.ConnectAsync(["127.0.0.1:1"], options));
        Assert.Contains(expected, e.Message, StringComparison.Ordinal);
    }
}
