using Dike.TestCluster.Tests.Backup;
using Dike.Testing;

namespace Dike.TestCluster.Tests.Background;

[StateMachine(ExpireAfter = "30m", OnExpiry = nameof(Abandon))]
public sealed partial class Basket
{
    private readonly List<string> _items = [];

    [Command(Creates = true)]
    public Reply Open(bool isAllowed = true) => isAllowed ? Reply.Done : Reply.Reject("not-allowed");

    [Command]
    public int Add(string item)
    {
        _items.Add(item);
        return _items.Count;
    }

    [Command]
    public void Give(string to, CommandContext context) => context.Send<Basket>(to).Add("gift");

    [Command]
    public void Close(CommandContext context) => context.Forget();

    [Query]
    public int Size() => _items.Count;

    [Command(Internal = true)]
    private Reply Abandon(CommandContext context)
    {
        if (_items.Contains("heir"))
        {
            context.Send<Basket>("heir").Open();
        }

        bool isEarly = context.Time.Hour == 0;
        return isEarly && _items.Contains("bomb") ? throw new InvalidOperationException("bang") : Open(!(isEarly && _items.Contains("veto")));
    }
}

/// <summary>A later build with a longer period.</summary>
[StateMachine("Basket", ExpireAfter = "1d")]
public sealed partial class LastingBasket
{
    private readonly List<string> _items = [];

    [Command]
    public void Open(bool isAllowed = true) => _items.Add($"{isAllowed}");
}

public sealed class KeyLifetimeTests : BackgroundCluster<Basket>
{
    private IBasket Basket => Cluster.Client.Basket("a");

    [Fact]
    public async Task MissingKey_IsNotFound_AndStaysMissing()
    {
        await StartAsync();
        await Assert.ThrowsAsync<CommandRejectedException>(() => Basket.OpenAsync(isAllowed: false));
        await AssertNotFoundAsync(Basket.AddAsync("pen"));
        await AssertNotFoundAsync(Basket.SizeAsync());
        Assert.Empty(await KeysAsync());

        await Basket.OpenAsync();
        await Cluster.SnapshotAndRestoreAsync();
        await Basket.GiveAsync("typo");
        await Basket.CloseAsync();
        await Cluster.RunUntilIdleAsync();
        await AssertNotFoundAsync(Basket.AddAsync("pen"));
        Assert.Contains("not-found", Assert.Single(await EntriesAsync()).ToString(), StringComparison.Ordinal);
        Assert.Empty(await KeysAsync());
    }

    [Fact]
    public async Task Transaction_SeesTheKeysThatItCreatesAndForgets()
    {
        await StartAsync();
        await TransactAsync(basket => basket.Open(), "a");
        await AssertNotFoundAsync(TransactAsync(basket => basket.Add("ink"), "typo"));
        await AssertNotFoundAsync(TransactAsync(basket => basket.Close(), "a"));
        Assert.Equal(1, await Basket.SizeAsync());

        await WaitAsync(31 * 60);
        Assert.Empty(await KeysAsync());

        Task TransactAsync(Action<IBasketOneWay> first, string key) => Cluster.Client.TransactAsync(all =>
        {
            first(all.Basket("a"));
            all.Basket(key).Add("pen");
        });
    }

    [Fact]
    public async Task OnlyASuccessfulCommand_RenewsAKey_AndItsLastCommandRunsFirst()
    {
        await StartAsync(nodes: 3);
        await Basket.OpenAsync();
        await WaitAsync(20 * 60);
        await Basket.AddAsync("heir");
        await WaitAsync(29 * 60);
        await Assert.ThrowsAsync<CommandRejectedException>(() => Basket.OpenAsync(isAllowed: false));
        await Cluster.LeaderOf<Basket>("a").KillAsync();
        Assert.Equal(1, await Basket.SizeAsync());

        await WaitAsync(2 * 60);
        await Cluster.RunUntilIdleAsync();
        Assert.Equal(["heir"], await KeysAsync());
    }

    [Theory]
    [InlineData("veto", 0)]
    [InlineData("bomb", 1)]
    public async Task LastCommandThatFails_KeepsTheKeyForAnotherPeriod(string item, int deadLetters)
    {
        await StartAsync();
        await Basket.OpenAsync();
        await Basket.AddAsync(item);
        await WaitAsync(59 * 60);
        Assert.Equal((1, deadLetters), (await Basket.SizeAsync(), (await EntriesAsync()).Count));

        await WaitAsync(2 * 60);
        Assert.Empty(await KeysAsync());
        Assert.Empty(await EntriesAsync());
    }

    [Fact]
    public async Task ChangedPeriod_CountsFromTheLastUse_AlsoInTheForecastOfARestore()
    {
        await StartAsync();
        await Basket.OpenAsync();
        var options = new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<LastingBasket>(ring => ring.Partitions = 2);
        await using DikeTestCluster later = await DikeTestCluster.StartAsync(options);
        var restored = await later.Client.RestoreAsync(await Cluster.Client.BackUpAsync());
        Assert.Equal(0, restored.Forecast!.ExpiringKeys);

        await later.AdvanceTimeAsync(TimeSpan.FromHours(23));
        Assert.Equal(1, await later.Client.LastingBasketPartitions().CountAsync());
        await later.AdvanceTimeAsync(TimeSpan.FromHours(2));
        Assert.Equal(0, await later.Client.LastingBasketPartitions().CountAsync());
    }

    private static async Task AssertNotFoundAsync(Task call) =>
        Assert.Equal("not-found", (await Assert.ThrowsAsync<CommandRejectedException>(() => call)).RejectionCode);

    private ValueTask<List<string>> KeysAsync() => Cluster.Client.BasketPartitions().KeysAsync().ToListAsync();
}
