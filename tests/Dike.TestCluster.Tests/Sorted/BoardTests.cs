using Dike.TestCluster.Tests.Backup;
using Dike.Testing;

namespace Dike.TestCluster.Tests.Sorted;

public sealed class BoardTests
{
    private static readonly string[] Keys = ["a", "b", "c"];

    [SlowFact]
    public Task UnderFaults_BoardsMatchThePlainObject() => DikeSimulation.RunAsync(
        new DikeTestClusterOptions().AddStateMachine<Board>(ring => ring.Partitions = 3),
        seeds: Tier.Pick(2, 40),
        PlayAsync,
        async run => Assert.Equal(await run.Client.Board("a").ShowAsync(), await run.Client.Board("c").ShowAsync()));

    [Fact]
    public async Task BackupOfPlainCollections_IsRestored_UnlessKeysCollide()
    {
        await using var plain = await DikeTestCluster.StartAsync<PlainBoard>();
        await plain.Client.PlainBoard("k").ScoreAsync("ann", 300);
        await plain.Client.PlainBoard("k").ScoreAsync("Ann", 100);
        byte[] backup = await plain.Client.BackUpAsync();

        await using var sorted = await DikeTestCluster.StartAsync<Board>();
        await sorted.Client.RestoreAsync(backup);
        Assert.Equal(["Ann:100", "ann:300"], await sorted.Client.Board("k").ShowAsync());

        await using var colliding = await DikeTestCluster.StartAsync<IgnoreCaseBoard>();
        var refusal = await Assert.ThrowsAsync<ContractMismatchException>(() => colliding.Client.RestoreAsync(backup));
        Assert.Contains("the build that was backed up", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task PlayAsync(SimulationContext run)
    {
        var model = new PlainBoard();
        for (int round = 0; round < 30; round++)
        {
            (string player, int points, bool fails) = ($"{"aAbBc"[run.Random.Next(5)]}", run.Random.Next(1, 300), run.Random.Next(3) == 0);
            try
            {
                var ranks = await run.Client.TransactAsync(
                    tx => Keys.Select(key => tx.Board(key).Score(player, fails && key == "c" ? 0 : points)).ToList());
                Assert.Equal([model.Score(player, points)], ranks.Select(rank => rank.Value).Distinct());
            }
            catch (DikeException error) when (error is DikeAbortedException || (fails && error is CommandFailedException))
            {
                // Nothing was applied, so the model stays as it is.
            }

            Assert.Equal(model.Show(), await run.Client.Board(Keys[round % Keys.Length]).ShowAsync());
        }
    }
}
