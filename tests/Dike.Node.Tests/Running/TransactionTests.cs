using System.Globalization;

namespace Dike.Node.Tests.Running;

/// <summary>Money that may not be overdrawn.</summary>
[StateMachine]
internal sealed partial class Account
{
    private long _balance;

    [Command]
    public void Deposit(long amount) => _balance = checked(_balance + amount);

    [Command]
    public Reply Withdraw(long amount)
    {
        if (amount > _balance)
        {
            return Reply.Reject("overdrawn", "not so much there");
        }

        _balance -= amount;
        return Reply.Done;
    }

    [Query]
    public long Balance() => _balance;
}

/// <summary>Transactions through generated code, the client and real nodes.</summary>
public sealed class TransactionTests
{
    private static readonly string[] Owners = [.. Enumerable.Range(0, 8).Select(number => string.Create(CultureInfo.InvariantCulture, $"owner-{number}"))];

    [SlowFact]
    public async Task Transact_AcrossMachinesAndRings_AllOrNoneAndErrorsNameTheCommand()
    {
        await using TestCluster cluster = await StartAsync(1);
        IDikeClient dike = cluster.Client;
        await dike.Admin.CreateRingAsync("Tally", 1, 1);
        await dike.Account("alice").DepositAsync(15);

        await dike.TransactAsync(tx => { tx.Account("alice").Withdraw(10); tx.Account("bob").Deposit(10); tx.Tally("transfers").Add(1); });
        await dike.TransactAsync(_ => { });
        CommandRejectedException rejected = await Assert.ThrowsAsync<CommandRejectedException>(
            () => dike.TransactAsync(tx => { tx.Tally("transfers").Add(1); tx.Account("bob").Deposit(10); tx.Account("alice").Withdraw(10); }));
        CommandFailedException failed = await Assert.ThrowsAsync<CommandFailedException>(() => dike.TransactAsync(tx => { tx.Account("alice").Withdraw(1); tx.Tally("transfers").AddAndAsk(1); }));
        await Assert.ThrowsAsync<DikeNotFoundException>(() => dike.TransactAsync(tx => { tx.Account("alice").Withdraw(1); tx.Account("bob", ring: "other").Deposit(1); }));
        await Assert.ThrowsAsync<ContractMismatchException>(() => dike.TransactAsync(tx => { tx.Account("alice").Withdraw(1); tx.Account("bob", ring: "Tally").Deposit(1); }));
        await Assert.ThrowsAsync<ContractMismatchException>(() => dike.TransactAsync(tx => { tx.Account("alice").Withdraw(1); tx.Tally("transfers").AddPadded(1, null!); }));

        Assert.Equal("Nothing of the transaction was applied. Account.Withdraw of key 'alice' was rejected: overdrawn (not so much there).", rejected.Message);
        Assert.Equal("overdrawn", rejected.RejectionCode);
        Assert.Matches("^Nothing .* Tally.AddAndAsk of key 'transfers' threw System.NotSupportedException .* Send it by itself", failed.Message);
        Assert.Equal((5, 10, 1), (await dike.Account("alice").BalanceAsync(), await dike.Account("bob").BalanceAsync(), await dike.Tally("transfers").ReadAsync()));
    }

    [Fact]
    public async Task Transact_MisusedDelegate_SendsNothing()
    {
        await using TestCluster cluster = await StartAsync(1);
        IAccountOneWay? kept = null;

        await cluster.Client.TransactAsync(tx => kept = tx.Account("alice"));
        InvalidOperationException late = Assert.Throws<InvalidOperationException>(() => kept!.Deposit(1));
        InvalidOperationException many = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.Client.TransactAsync(tx => Array.ForEach(new int[257], _ => tx.Account("alice").Deposit(1))));
        await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.TransactAsync(tx => { tx.Account("alice").Deposit(1); tx.Account("").Deposit(1); }));

        Assert.Contains("delegate has returned", late.Message, StringComparison.Ordinal);
        Assert.Contains("256 commands", many.Message, StringComparison.Ordinal);
        Assert.Equal(0, await cluster.Client.Account("alice").BalanceAsync());
    }

    [SlowFact]
    public async Task Transact_AGroupHasHalted_IsAbortedAndTheOtherKeyIsFree()
    {
        await using TestCluster cluster = await StartAsync(1);
        await using DikeClient dike = await cluster.ConnectAsync();
        await dike.Admin.CreateRingAsync("Tally", 1, 1);
        dike.TallyOneWay("k").Exhaust();
        await Eventually.TrueAsync(() => cluster.Logs[0].Count(2400) > 0, "the halt");

        DikeAbortedException error = await Assert.ThrowsAsync<DikeAbortedException>(() => dike.TransactAsync(tx => { tx.Account("alice").Deposit(1); tx.Tally("k").Add(1); }));

        Assert.Equal((Outcome.Refused, true), (error.Outcome, error.IsTransient));
        Assert.Contains("the group of key 'k' in ring 'Tally' gave no answer", error.Message, StringComparison.Ordinal);
        await dike.Account("alice").DepositAsync(5);
        Assert.Equal(5, await dike.Account("alice").BalanceAsync());
    }

    [SlowFact]
    public async Task Transact_NodesCrashOneByOneAndAllAtOnceUnderLoad_EveryTransferIsWholeAndThereOnce()
    {
        await using TestCluster cluster = await StartAsync(3);

        // With the usual timeout, so that crashes make callers repeat under the same id.
        await using DikeClient dike = await DikeClient.ConnectAsync(cluster.Addresses);
        await dike.TransactAsync(tx => Array.ForEach(Owners, owner => tx.Account(owner).Deposit(100)));
        long[] expected = [.. Owners.Select(_ => 100L)];
        using var stop = new CancellationTokenSource();
        int done = 0;
        Task[] callers = [.. Enumerable.Range(0, 6).Select(TransferAsync)];

        foreach (int[] nodes in (int[][])[[0], [1], [2], [0, 1, 2], []])
        {
            int goal = Volatile.Read(ref done) + 40;
            await Eventually.TrueAsync(() => Volatile.Read(ref done) >= goal || callers.Any(caller => caller.IsFaulted), "more transfers");
            await Task.WhenAll(nodes.Select(cluster.AbortNodeAsync));
            await cluster.StartAllAsync();
        }

        await stop.CancelAsync();
        await Task.WhenAll(callers).WaitAsync(TestCluster.Bound);
        Assert.Equal(expected, await Task.WhenAll(Owners.Select(owner => dike.Account(owner).BalanceAsync())));

        async Task TransferAsync(int seed)
        {
            var random = new Random(seed);
            while (!stop.IsCancellationRequested)
            {
                (int from, int to, long amount) = (random.Next(Owners.Length), random.Next(Owners.Length), random.Next(1, 60));
                if (await IsAppliedAsync(dike, tx => { tx.Account(Owners[from]).Withdraw(amount); tx.Account(Owners[to]).Deposit(amount); }))
                {
                    Interlocked.Add(ref expected[from], -amount);
                    Interlocked.Add(ref expected[to], amount);
                    Interlocked.Increment(ref done);
                }
            }
        }
    }

    /// <summary>Repeats it under its id until it is known what became of it.</summary>
    private static async Task<bool> IsAppliedAsync(DikeClient dike, Action<IDikeTransaction> build)
    {
        for (DikeCallOptions? options = null; ;)
        {
            try
            {
                await dike.TransactAsync(build, options);
                return true;
            }
            catch (DikeException error) when (error.Outcome == Outcome.Unknown || (options is not null && error.Outcome == Outcome.NotApplied))
            {
                options ??= new DikeCallOptions { CommandId = error.CommandId };
            }
            catch (DikeException error) when (error is CommandRejectedException or DikeAbortedException or DikeUnavailableException)
            {
                return false;
            }
        }
    }

    private static async Task<TestCluster> StartAsync(int nodes)
    {
        TestCluster cluster = await TestCluster.StartAsync(nodes, (_, options) =>
        {
            options.StateMachines.Add<Account>();
            options.SnapshotEverySlots = 32;

            // A coordinator gives up on another group after half of this, which crashes are to bring about.
            options.Client.Timeout = new NodeClientOptions().Timeout;
        });
        await using DikeClient dike = await cluster.ConnectAsync();
        await dike.Admin.CreateRingAsync("Account", 4, nodes);
        return cluster;
    }
}
