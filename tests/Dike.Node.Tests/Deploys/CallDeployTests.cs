using Dike.Testing.Tests.Deploys;
using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

/// <summary>Deploys that change what calls look like, while calls are pending and callers of both builds keep calling.</summary>
public sealed class CallDeployTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [SlowFact]
    public Task CentsToEuros_BooksEveryAmountRight_ForCallersOfBothBuilds() => RunAsync(3, async run =>
    {
        await run.RollAsync<CentsWallet>(run.Nodes);
        (ICentsWallet cents, IEuroWallet euros) = (run.Client.CentsWallet("key"), run.Client.EuroWallet("key"));
        var once = new DikeCallOptions { IdempotencyKey = "once" };
        await cents.RemindAsync(None);
        long spent = await run.Client.CentsWallet("key", once).PayAsync(999, None);

        Task deploy = run.RollAsync<EuroWallet>(run.Nodes);
        while (!deploy.IsCompleted)
        {
            Assert.Equal(spent += 199, await cents.PayAsync(199, None));
            Assert.Equal((spent += 250) / 100m, await euros.PayAsync(2.50m, None));
        }

        await deploy;
        await run.WaitAsync(31);
        Assert.Equal((spent + 1999, (spent + 1999) / 100m), (await cents.SpentAsync(None), await euros.SpentAsync(None)));
        Assert.Equal(2000, await run.Client.CentsWallet("key", once).PayAsync(999, None));
        Assert.Equal(20m, await run.Client.EuroWallet("key", once).PayAsync(9.99m, None));
        await run.Cluster.VerifyReplicasAsync();
    });

    [SlowFact]
    public Task EarlierCaller_GetsItsUnit_InTransactionsScansWatchesAndEvents() => RunAsync(3, async run =>
    {
        await run.RollAsync<CentsWallet>(run.Nodes);
        await run.RollAsync<EuroWallet>(run.Nodes);

        (TransactionResult<long> one, TransactionResult<long> other) =
            await run.Client.TransactAsync(tx => (tx.CentsWallet("key").Pay(199), tx.CentsWallet("other").Pay(5)), cancellationToken: None);

        Assert.Equal((1200, 5, 0.05m), (one.Value, other.Value, await run.Client.EuroWallet("other").SpentAsync(None)));
        List<(string, long)> all = await run.Client.CentsWalletPartitions().SpentAsync(cancellationToken: None).ToListAsync(None);
        Assert.Equal([("key", 1200), ("other", 5)], all);
        Assert.Equal(1200, await run.Client.CentsWallet("key").WatchSpentAsync(None).FirstAsync(None));
        Assert.Equal(new PaidCents(199), (await run.Client.CentsWalletEvents("key").ReadHistoryAsync(null, None).SingleAsync(None)).Data);
    });

    [Fact]
    public Task MethodThatThrows_TellsTheCallerWhetherItsCommandWasApplied() => RunAsync(3, async run =>
    {
        await run.RollAsync<CentsWallet>(run.Nodes);
        await run.RollAsync<EuroWallet>(run.Nodes);

        var error = await Assert.ThrowsAsync<ContractMismatchException>(() => run.Client.CentsWallet("key").PayAsync(int.MaxValue, None));

        Assert.Equal(Outcome.Applied, error.Outcome);
        Assert.Contains("too much", error.Message, StringComparison.Ordinal);
    });

    [Fact]
    public Task BuildWhoseCallsWouldFail_IsKeptOut_UntilAllNodesStop() => RunAsync(3, async run =>
    {
        await run.Nodes[0].StopAsync();
        await run.StartAsync<HastyWallet>(run.Nodes[0]);
        await run.WaitAsync(5);

        string advice = $"change the build of '{run.Nodes[0].Name}': The parameter amount of Pay";
        Assert.Contains(run.Log, line => line.Contains(advice, StringComparison.Ordinal));
        Assert.NotNull(run.Nodes[0].Shard!.Health.Lag);
        Assert.Equal(1012, await run.PayAsync(10));

        await run.StopAllAsync();
        await run.StartAsync<HastyWallet>(run.Nodes);
        Assert.Equal(11, await run.Client.HastyWallet("key").PayAsync(0.88m, None));
        Assert.Equal(Outcome.NotApplied, (await Assert.ThrowsAsync<ContractMismatchException>(() => run.PayAsync(10))).Outcome);
    });

    [SlowFact]
    public Task TimerOfAMissingCommand_NamesTheWaysOut_AndBothWork() => RunAsync(3, async run =>
    {
        await run.RollAsync<TickingWallet>(run.Nodes);
        await run.Client.TickingWallet("key").TickAsync(None);
        await run.WaitAsync(0.1);

        var error = await Assert.ThrowsAsync<DikeConfigurationException>(() => run.RollAsync<Wallet>(run.Nodes[0]));
        Assert.Contains("[Command(\"Tick\")]", error.Message, StringComparison.Ordinal);
        Assert.Contains("\"method:Tick\"", error.Message, StringComparison.Ordinal);

        await run.RollAsync<RenamedTickWallet>(run.Nodes);
        await run.WaitAsync(21);
        Assert.Equal(1003, await run.SpentAsync());

        run.Configure = (_, options) => options.StateMachines.OptionsOf("Wallet").DropMembers = "method:Tick";
        await run.RollAsync<Wallet>(run.Nodes);
        await run.WaitAsync(41);
        Assert.Equal(1003, await run.SpentAsync());
        await run.Cluster.VerifyReplicasAsync();

        // The third node has the new build only after the switch, and logs nothing if it then fetches a later snapshot.
        Assert.InRange(run.Log.Count(line => line.Contains("has deleted 1 pending calls", StringComparison.Ordinal)), 2, 3);
    });

    [SlowFact]
    public Task Retry_AcrossTheRenameOfItsCommand_IsNeverToldToTakeANewKey() => RunAsync(3, async run =>
    {
        var once = new DikeCallOptions { IdempotencyKey = "once" };
        await run.RollAsync<TickingWallet>(run.Nodes);
        await run.Client.TickingWallet("key", once).TickAsync(None);

        await run.RollAsync<RenamedTickWallet>(run.Nodes);
        Assert.Equal(1002, await run.Client.RenamedTickWallet("key", once).BeatAsync(None));

        await run.RollAsync<BeatingWallet>(run.Nodes);
        var error = await Assert.ThrowsAsync<ContractMismatchException>(() => run.Client.BeatingWallet("key", once).BeatAsync(None));
        Assert.Equal((Outcome.Unknown, 1002), (error.Outcome, await run.SpentAsync()));
    });
}
