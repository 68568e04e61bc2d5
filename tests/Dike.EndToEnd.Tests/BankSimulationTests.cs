using Bank;
using Dike.Testing;

namespace Dike.EndToEnd.Tests;

public sealed class BankSimulationTests
{
    private const long Opening = 100;
    private static readonly string[] Accounts = ["a", "b", "c", "d", "e"];

    [Fact]
    public Task Transfers_SentTwiceUnderFaults_MoveTheMoneyOnce() => DikeSimulation.RunAsync(
        new DikeTestClusterOptions().AddStateMachine<Account>(),
        seeds: Tier.Pick(1, 30),
        workload: async run =>
        {
            var teller = new Teller(run.Client);
            var expected = Accounts.ToDictionary(id => id, _ => Opening);
            await Task.WhenAll(Accounts.Select(id => teller.DepositAsync(new Deposit(id, Opening), $"opening-{id}")));
            await Task.WhenAll(Accounts.Select(async from =>
            {
                for (int number = 0; number < 6; number++)
                {
                    var transfer = new Transfer(from, Accounts[run.Random.Next(Accounts.Length)], run.Random.Next(1, 80));
                    Receipt? receipt = await SendAsync(teller, transfer, $"{from}-{number}");
                    Assert.Equal(receipt, await SendAsync(teller, transfer, $"{from}-{number}"));
                    if (receipt is not null)
                    {
                        expected[from] -= transfer.Amount;
                        expected[transfer.To] += transfer.Amount;
                    }
                }
            }));
            return expected;
        },
        invariant: async (run, expected) =>
        {
            foreach (string id in Accounts)
            {
                Assert.Equal(expected[id], await run.Client.Account(id).BalanceAsync());
                Assert.True(expected[id] >= 0);
            }
        });

    private static async Task<Receipt?> SendAsync(Teller teller, Transfer transfer, string key)
    {
        while (true)
        {
            try
            {
                return await teller.TransferAsync(transfer, key);
            }
            catch (CommandRejectedException error) when (error.RejectionCode == "insufficient-funds")
            {
                return null;
            }
            catch (DikeException error) when (error.IsTransient)
            {
                // The key makes it safe to send again, whatever the outcome was.
            }
        }
    }
}
