using Dike.Node;
using Dike.Wire;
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

    [SlowFact]
    public async Task BelowLevel7_TheCommandIsNotApplied_AndTakesNoDefault()
    {
        await using DikeTestCluster cluster = await StartAsync(node => node.LogAt(6));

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

    [Fact]
    public void ListsAndSections_AreReadOrRefused_AndNeverTakenForMissing()
    {
        CommandContext context = ContextOfLists();

        Assert.Equal(["XA", "XB"], context.GetSetting<string[]>("embargo", []));
        Assert.Equal(Enumerable.Range(1, 11), context.GetSetting<int[]>("Steps"));
        Assert.Equal([DayOfWeek.Sunday], context.GetSetting<DayOfWeek[]>("Shop:Closed"));
        Assert.Empty(context.GetSetting<string[]>("None", ["default"]));
        Assert.Equal(["default"], context.GetSetting<string[]>("Embarg", ["default"]));
        Assert.Equal((100, 7), (context.GetSetting("Limits:Daily", 500), context.GetSetting("Limits:Weekly", 7)));
        Assert.Matches("'Embargo' is a list or a section", Refusal(() => context.GetSetting("Embargo", "")));
        Assert.Matches("'Embargo' is a list or a section", Refusal(() => context.GetSetting<List<string>>("Embargo", [])));
        Assert.Matches("'Limits' is a list or a section", Refusal(() => context.GetSetting("Limits", new Version())));
        Assert.Matches("has 'Limits:Daily'", Refusal(() => context.GetSetting<int[]>("Limits", [])));
        Assert.Matches("has 'Zones:0:Price'", Refusal(() => context.GetSetting<string[]>("Zones", [])));
        Assert.Matches("single value '100'", Refusal(() => context.GetSetting<int[]>("Limits:Daily", [])));
        Assert.Matches("'Embargo:0' is 'XA'", Refusal(() => context.GetSetting<int[]>("Embargo", [])));
        Assert.Matches("list or a section", Refusal(() => QueryContext.ForTest().WithSetting("A", "").WithSetting("A:0", "x").GetSetting("A", "")));

        static string Refusal(Func<object> read) => Assert.Throws<InvalidOperationException>(read).Message;
    }

    [Theory]
    [InlineData(FeatureLevels.SettingLists - 1, true)]
    [InlineData(FeatureLevels.SettingLists, false)]
    public async Task LoggedCommand_KeepsTheDefaultThatItTookForAList(int level, bool takesDefault)
    {
        IConfiguration list = new ConfigurationBuilder().AddInMemoryCollection([new($"{Tea}:0", "5")]).Build();
        await using DikeTestCluster cluster = await StartAsync(node =>
        {
            node.LogAt(level);
            node.StateMachines.OptionsOf("Stall").Settings = list.GetSection("Shop");
        });

        Exception? error = await Record.ExceptionAsync(() => cluster.Client.Stall("a").SellAsync("tea"));

        Assert.Equal(takesDefault ? null : typeof(CommandFailedException), error?.GetType());
        Assert.Equal(takesDefault ? 1 : 0, await cluster.Client.Stall("a").TotalAsync());
    }

    /// <summary>The settings as the configuration has them after it has read JSON. An empty list becomes an empty text.</summary>
    private static CommandContext ContextOfLists()
    {
        (string Name, string Value)[] settings =
        [
            ("Embargo:0", "XA"), ("Embargo:1", "XB"), ("None", ""), ("Shop:Closed:0", "Sunday"), ("Limits:Daily", "100"), ("Zones:0:Price", "1"),
            .. Enumerable.Range(0, 11).Select(index => ($"Steps:{index}", $"{index + 1}")),
        ];
        return settings.Aggregate(CommandContext.ForTest(), (context, one) => context.WithSetting(one.Name, one.Value));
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
