using Dike.Node;
using Microsoft.Extensions.Configuration;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Handlers;

public sealed class HandlerSettingsTests
{
    private const string Tea = "Shop:Prices:Tea";

    private readonly IConfigurationRoot _configuration = ConfigurationOf("2.5");

    [Fact]
    public async Task Reload_ReachesEveryKindOfCommand_AndRollbacksAndReplaysKeepTheOldValue()
    {
        await using DikeTestCluster cluster = await StartAsync(
            node => node.StateMachines.OptionsOf("Stall").Settings = _configuration.GetSection("Shop"));
        IStall stall = cluster.Client.Stall("a");
        await stall.SellAsync("tea");
        await stall.SellAsync("tea");
        await stall.SellAsync("tea");

        Reload("100");
        await Assert.ThrowsAsync<CommandRejectedException>(() => stall.SellAsync("reject"));
        Assert.Equal((7.5m, 100m), (await stall.TotalAsync(), await stall.PriceAsync()));
        await stall.OrderAsync("a");
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(2));
        await cluster.Client.TransactAsync(transaction => Array.ForEach(["a", "b", "c"], key => transaction.Stall(key).Sell("tea")));
        await cluster.RunUntilIdleAsync();

        Reload("9");
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        await Task.WhenAll(cluster.Nodes.Select(node => node.RestartAsync()));
        Assert.Equal((307.5m, 100m), (await stall.TotalAsync(), await cluster.Client.Stall("c").TotalAsync()));

        Reload(new string('9', 5000));
        Assert.Equal(9, await stall.SellAsync("tea"));
    }

    [Fact]
    public async Task NodesThatDiffer_AllUseTheLeadersValue()
    {
        var options = new DikeTestClusterOptions
        {
            ConfigureNode = (node, own) => own.StateMachines.OptionsOf("Stall").Settings = ConfigurationOf(node.Name[^1..]).GetSection("Shop"),
        };
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(options.AddStateMachine<Stall>());

        for (int round = 0; round < 3; round++)
        {
            decimal price = await cluster.Client.Stall("a").SellAsync("tea");
            DikeTestNode leader = cluster.LeaderOf<Stall>("a");
            Assert.Equal(leader.Name[^1] - '0', price);
            await leader.KillAsync();
            await cluster.Client.Stall("a").SellAsync("tea");
            await leader.RestartAsync();
            await cluster.VerifyReplicasAsync();
        }
    }

    [Fact]
    public async Task BelowLevel7_TheCommandIsNotApplied_AndTakesNoDefault()
    {
        await using DikeTestCluster cluster = await StartAsync(node => node.Cluster.MaxFeatureLevel = 6);

        var error = await Assert.ThrowsAnyAsync<DikeException>(() => cluster.Client.Stall("a").SellAsync("tea"));

        Assert.Matches("Settings need level 7", error.Message);
        Assert.Equal(0, await cluster.Client.Stall("a").TotalAsync());
    }

    [Theory]
    [InlineData("Shop", 5000, "at most 4096")]
    [InlineData(Tea, 1, "single value")]
    public async Task UnusableSection_RefusesTheStart(string section, int length, string reason)
    {
        Reload(new string('9', length));

        Exception? error = await Record.ExceptionAsync(
            () => StartAsync(node => node.StateMachines.OptionsOf("Stall").Settings = _configuration.GetSection(section)));

        Assert.Matches($"Stall:Settings.*{reason}", $"{error}");
    }

    [Fact]
    public void Values_AreParsedAlikeOnEveryHost_OrRefused()
    {
        Assert.Equal(4.90m, Read<decimal>("4.90"));
        Assert.Equal(-7L, Read<long?>("-7"));
        Assert.Equal(DayOfWeek.Monday, Read<DayOfWeek>("monday"));
        Assert.Equal(TimeSpan.FromMinutes(90), Read<TimeSpan>("01:30:00"));
        Assert.Equal(TimeSpan.FromSeconds(30), Read<TimeSpan>("30s"));
        Assert.Throws<InvalidOperationException>(() => Read<TimeSpan>("30"));
        Assert.Throws<InvalidOperationException>(() => Read<TimeSpan>("48:00:00"));
        Assert.Equal(new TimeOnly(9, 30, 15), Read<TimeOnly>("09:30:15"));
        Assert.Equal(DateTimeOffset.UnixEpoch.AddHours(1), Read<DateTimeOffset>("1970-01-01T01:00:00"));
        Assert.Equal(DateTimeOffset.UnixEpoch, Read<DateTimeOffset>("1970-01-01T01:00:00+01:00"));
        Assert.Equal("", Read<string>(""));
        Assert.Matches("'name' is '4,90'", Assert.Throws<InvalidOperationException>(() => Read<decimal>("4,90")).Message);
        Assert.Throws<InvalidOperationException>(() => Read<DateTimeOffset>("10:00"));
        Assert.Throws<InvalidOperationException>(() => Read<byte>("300"));
        Assert.Throws<NotSupportedException>(() => Read<DateTime>("2025-01-01"));
        Assert.Matches("missing", Assert.Throws<InvalidOperationException>(() => new Stall().Price(QueryContext.ForTest())).Message);
        Assert.Equal(3, QueryContext.ForTest().WithSetting("a", "b").WithSetting("c", "d").GetSetting("b", 3));

        static T Read<T>(string text) => CommandContext.ForTest().WithSetting("Name", "hidden").WithSetting("Name", text).GetSetting<T>("name");
    }

    private static IConfigurationRoot ConfigurationOf(string price) => new ConfigurationBuilder().AddInMemoryCollection([new(Tea, price)]).Build();

    private static Task<DikeTestCluster> StartAsync(Action<DikeNodeOptions> configure) =>
        DikeTestCluster.StartAsync(new DikeTestClusterOptions().AddStateMachine<Stall>().Configure(configure));

    private void Reload(string price)
    {
        _configuration[Tea] = price;
        _configuration.Reload();
    }
}
