using Dike;
using Dike.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Post.Tests;

public sealed class PostTests : IAsyncLifetime, IPrinter, IBooks
{
    private static readonly Address Delft = new("NL", "Delft");
    private static readonly Address Breda = new("NL", "Breda");
    private static readonly Parcel Book = new(Delft, Speed.Express, 300);

    private readonly Dictionary<(string Key, long Sequence), Credited> _books = [];
    private readonly List<string> _log = [];
    private DikeTestCluster _cluster = null!;

    private IDikeClient Client => _cluster.Client;

    private ICustomer Ann => Client.Customer("ann");

    private IDepot North => Client.Depot("north");

    public async ValueTask InitializeAsync()
    {
        IConfiguration settings = new ConfigurationBuilder().AddInMemoryCollection([new("Depot:Urgent", "Express")]).Build();
        var options = new DikeTestClusterOptions
        {
            Services = new ServiceCollection().AddSingleton<IPrinter>(this).AddSingleton<IBooks>(this).BuildServiceProvider(),
            LoggerFactory = new Logs(_log),
        };
        options.AddRing<Customer>().AddRing<Quote>().AddRing<Shipment>().AddRing<Delivery>()
            .AddRing<Depot>(ring => ring.Settings = settings.GetSection("Depot"))
            .AddConsumer<Customer, Bookkeeper>("books");
        _cluster = await DikeTestCluster.StartAsync(options);
        await Ann.RegisterAsync(new Contact("ann@example.org", Delft));
        await Ann.DepositAsync(new Money(1000));
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.SnapshotAndRestoreAsync();
        await _cluster.VerifyReplicasAsync();
        await _cluster.DisposeAsync();
    }

    Task<Label> IPrinter.PrintAsync(Address to, Speed speed) => Task.FromResult(new Label(to.Town, speed));

    void IBooks.Note(string key, long sequence, Credited credit) => _books[(key, sequence)] = credit;

    [Fact]
    public async Task Transaction_MovesAllOrNothing_AndAWatchSeesIt()
    {
        await using IAsyncEnumerator<Statement> watch = Ann.WatchReadAsync().GetAsyncEnumerator();
        Assert.True(await watch.MoveNextAsync());

        await Assert.ThrowsAnyAsync<CommandRejectedException>(() => MoveAsync(new Money(1001)));
        await MoveAsync(new Money(300));

        Assert.True(await watch.MoveNextAsync());
        Assert.Equal((new Money(700), new Money(300)), (watch.Current.Balance, (await North.ReadAsync()).Balance));

        async Task MoveAsync(Money amount) => await Client.TransactAsync(tx =>
        {
            tx.Depot("north").Deposit(amount);
            tx.Customer("ann").Withdraw(amount);
        });
    }

    [Fact]
    public async Task Email_IsUniqueAndIndexed_UntilItIsErased()
    {
        var same = new Contact("ANN@example.org", Breda);
        await Ann.PreferAsync(Speed.Express);

        var taken = await Assert.ThrowsAsync<CommandRejectedException>(async () => await Client.Customer("bob").RegisterAsync(same));
        Assert.Equal("unique-taken", taken.RejectionCode);
        Assert.Equal(["ann"], await Client.CustomerPartitions().ByCountry("NL", Speed.Express).KeysAsync().ToListAsync());

        await Ann.LeaveAsync();
        await Client.Customer("bob").RegisterAsync(same);
        Assert.Equal("bob", await Client.CustomerPartitions().OwnerOfEmailAsync("ann@example.org"));
        Assert.Equal(new Statement(null, default), await Ann.ReadAsync());
    }

    [Fact]
    public async Task MessagesRequestsEffectsAndEvents_Arrive()
    {
        await Ann.TipAsync("north", new Money(200));
        await Ann.ClaimAsync("north", new Money(50));
        await Ann.OrderCardAsync(Breda);
        await _cluster.RunUntilIdleAsync();

        Assert.Equal((new Money(850), new Money(150)), ((await Ann.ReadAsync()).Balance, (await North.ReadAsync()).Balance));
        Assert.Equal(new Label("Breda", Speed.Standard), await Ann.CardAsync());
        Assert.Equal([new Credited(new Money(1000)), new Credited(new Money(50))], _books.OrderBy(one => one.Key.Sequence).Select(one => one.Value));
    }

    [Fact]
    public async Task TimersSchedulesAndExpiry_Run()
    {
        await North.OpenAsync(new Money(7));
        await North.StoreAsync(Book);
        await North.StoreAsync(new Parcel(Breda, Speed.Standard, 80));
        await Client.Quote("book").OpenAsync(Book);
        Assert.Equal((Book, new Money(900)), ((await North.FindAsync(Delft))?.Value, await Client.Quote("book").PriceAsync()));

        await _cluster.AdvanceTimeAsync(TimeSpan.FromDays(1));
        await _cluster.RunUntilIdleAsync();

        Assert.Null(await North.FindAsync(Delft));
        Assert.Equal((80, new Money(7)), ((await North.FindAsync(Breda))!.Value.Grams, (await North.ReadAsync()).Balance));
        var expired = await Assert.ThrowsAsync<CommandRejectedException>(async () => await Client.Quote("book").PriceAsync());
        Assert.Equal("not-found", expired.RejectionCode);
        Assert.Contains(_log, line => line.Contains("Shelved a parcel for Delft as Express", StringComparison.Ordinal));
    }

    [Fact]
    public async Task DeferredReply_GetsTheNextParcel()
    {
        Task<Parcel> van = North.AwaitNextAsync();
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));

        await North.StoreAsync(Book);

        Assert.Equal(Book, await van);
    }

    [Theory]
    [InlineData(Pickup.Outcome.Collected, Stage.Delivered, "Breda", 100)]
    [InlineData(Pickup.Outcome.Refused, Stage.Refunded, null, 1000)]
    public async Task Shipment_IsDeliveredOrRefunded(Pickup.Outcome outcome, Stage stage, string? label, long balance)
    {
        IShipment shipment = Client.Shipment("book");
        await shipment.StartShipAsync("ann", Book);
        var abroad = new Redirect(new Address("BE", "Gent"), IsFinal: true);

        var refused = await Assert.ThrowsAsync<CommandRejectedException>(async () => await shipment.UpdateAsync(abroad));
        Assert.Equal(("other-country", Delft), (refused.RejectionCode, await shipment.UpdateAsync(new Redirect(Breda, IsFinal: true))));
        await shipment.SignalAsync(new Pickup(outcome));

        Assert.Equal(label, (await shipment.WaitForShipAsync())?.Text);
        Assert.Equal((1, new Money(balance)), (await Client.ShipmentPartitions().ByStage(stage).CountAsync(), (await Ann.ReadAsync()).Balance));
    }
}
