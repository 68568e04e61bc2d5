namespace Dike.Testing.Tests.Time;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

[StateMachine(ExpireAfter = "30m")]
public sealed partial class Tab
{
    private string _outcome = "open";

    [Effect(Result = nameof(Charged))]
    public static Task Charge() => Task.CompletedTask;

    [Effect]
    public static Task Mail() => Task.CompletedTask;

    [Command(Creates = true)]
    public void Pay(CommandContext context) => context.Start(this).Charge();

    [Command(Creates = true)]
    public void Greet(CommandContext context) => context.Start(this).Mail();

    [Command(Creates = true)]
    public void Split(CommandContext context) => context.Ask<Tab>("other", nameof(Answered), ring: "later").Greet();

    [Query]
    public string Outcome() => _outcome;

    [Command(Internal = true)]
    internal void Charged(EffectResult result) => _outcome = result.Error ?? "paid";

    [Command(Internal = true)]
    internal void Answered(AskResult result) => _outcome = $"{result.Outcome}";
}

/// <summary>Keys whose period ends while they wait for an effect or a reply.</summary>
public sealed class PatientExpiryTests : Erasure.ErasureCluster<Tab>
{
    private ITab Key => Client.Tab("key");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RunningCharge_KeepsItsKey_WhichExpiresOnePeriodAfterTheResult(bool isOutage)
    {
        await StartAsync();
        await Client.Admin.PauseEffectsAsync();
        await Key.PayAsync();
        await (isOutage ? Cluster.Nodes[0].KillAsync() : Task.CompletedTask);
        await WaitAsync(minutes: 45);
        await (isOutage ? Cluster.Nodes[0].RestartAsync() : Task.CompletedTask);
        Assert.Equal("open", await Key.OutcomeAsync());

        await Client.Admin.ResumeEffectsAsync();
        Assert.Empty(await SettledOutboxAsync());

        await WaitAsync(minutes: 29);
        Assert.Equal("paid", await Key.OutcomeAsync());
        await WaitAsync(minutes: 2);
        Assert.Equal("not-found", await RejectionAsync(Key.OutcomeAsync()));
    }

    [Fact]
    public async Task RunningCharge_AtLevel6_LosesItsKey()
    {
        await StartAsync(node => node.LogAt(6));
        await Client.Admin.PauseEffectsAsync();
        await Key.PayAsync();

        await WaitAsync(minutes: 45);

        Assert.Equal("not-found", await RejectionAsync(Key.OutcomeAsync()));
    }

    [Fact]
    public async Task EffectWithoutAResult_LetsItsKeyExpireWithinAMinuteOfItsEnd()
    {
        await StartAsync();
        await Client.Admin.PauseEffectsAsync();
        await Key.GreetAsync();
        await WaitAsync(minutes: 45);

        await Client.Admin.ResumeEffectsAsync();
        Assert.Empty(await SettledOutboxAsync());
        await WaitAsync(minutes: 1);

        Assert.Equal("not-found", await RejectionAsync(Key.OutcomeAsync()));
    }

    [Fact]
    public async Task Request_KeepsItsKey()
    {
        await StartAsync();
        await Key.SplitAsync();
        await WaitAsync(minutes: 31);

        await Client.Admin.CreateRingAsync(nameof(Tab), 1, 1, "later");
        await WaitAsync(minutes: 1);

        Assert.Equal("Succeeded", await Key.OutcomeAsync());
    }

    private Task WaitAsync(int minutes) => Cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(minutes));
}
