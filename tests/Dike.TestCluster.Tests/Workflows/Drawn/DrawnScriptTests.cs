using Dike.TestCluster.Tests.Backup;
using Dike.Testing;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

/// <summary>Runs drawn workflows side by side, under drawn outcomes, signals, cancels, retries and restores.</summary>
public sealed class DrawnScriptTests
{
    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range(1, Tier.Pick(6, 40)).Append(41)];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Seeds))]
    public async Task DrawnWorkflows_KeepTheRuleOfACancel_AndTheMoneyAddsUp(int seed)
    {
        var random = new Random(seed);
        var desk = new Desk(path => DrawMood(random, path));
        Performance[] all = [.. Enumerable.Range(0, 30).Select(one => new Performance($"{one}:", Script.Draw(random, Op.Child, depth: 4), desk))];
        await using DikeTestCluster source = await StartAsync(seed, desk);
        await Task.WhenAll(all.Select(one => one.StartAsync(source.Client)));
        await PlayAsync(source, all, desk, random, ticks: random.Next(12));
        if (seed % 3 > 0)
        {
            await FinishAsync(source, all, desk, random);
            return;
        }

        byte[] file = await source.Client.BackUpAsync();
        Action[] rollBack = [.. all.Select(one => one.Checkpoint())];
        string[] served = [.. desk.Served];
        await PlayAsync(source, all, desk, random, ticks: 10);
        desk.Served.IntersectWith(served);
        Array.ForEach(rollBack, one => one());

        await using DikeTestCluster target = await StartAsync(seed + 1_000, desk);
        await target.Client.RestoreAsync(file);
        await target.Client.Admin.ResumeEffectsAsync();
        await FinishAsync(target, all, desk, random);
    }

    private static Task<DikeTestCluster> StartAsync(int seed, Desk desk) => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Nodes = 1, Seed = seed, Services = desk }.AddStateMachine<Player>(ring => ring.Partitions = 2));

    /// <summary>A refund always succeeds in the end, so that the money can add up.</summary>
    private static Mood DrawMood(Random random, string path) => random.Next(10) switch
    {
        < 4 => Mood.Quick,
        < 6 => Mood.Slow,
        _ when path.EndsWith("F$", StringComparison.Ordinal) => Mood.Quick,
        6 or 7 => Mood.Down,
        8 => Mood.LosesTheAnswer,
        _ => Mood.Declines,
    };

    private static async Task FinishAsync(DikeTestCluster cluster, Performance[] all, Desk desk, Random random)
    {
        if (!await PlayAsync(cluster, all, desk, random, ticks: 400))
        {
            (string key, WorkflowStatus status) =
                (await ReadAsync(cluster)).Last(one => one.Value.Phase is WorkflowPhase.Running or WorkflowPhase.Failed);
            string steps = string.Join('\n', await cluster.Client.Player(key).StepsAsync());
            Assert.Fail($"{key} of {OwnerOf(key, all)} does not end: {status}\n{steps}");
        }

        await cluster.RunUntilIdleAsync();
        Dictionary<string, WorkflowStatus> instances = await ReadAsync(cluster);
        OutboxReport left = await cluster.Client.Admin.GetOutboxAsync(maxEntries: 1_000);
        DikeOutboxEntry[] signals = [.. left.Entries.Where(entry => entry is { IsDeadLetter: true, Method: "WorkflowSignalPing" })];
        Array.ForEach(all, one => one.Check(instances, signals));

        // An operator's retry of a child can cross its parent's dismissal, which must leave this trace.
        Assert.All(left.Entries.Except(signals), entry => Assert.Contains("has completed after", entry.LastError, StringComparison.Ordinal));
    }

    /// <returns>Whether all instances have ended.</returns>
    private static async Task<bool> PlayAsync(DikeTestCluster cluster, Performance[] all, Desk desk, Random random, int ticks)
    {
        bool haveEnded = false;
        for (int tick = 0; tick < ticks && !haveEnded; tick++)
        {
            foreach (Performance one in all)
            {
                await (random.Next(24) switch
                {
                    0 => one.CancelAsync(cluster.Client),
                    1 or 2 => one.PingAsync(cluster.Client),
                    _ => Task.CompletedTask,
                });
            }

            desk.AnswerSlowCalls();
            await cluster.AdvanceTimeAsync(TimeSpan.FromMilliseconds(700));
            haveEnded = true;
            foreach ((string key, WorkflowStatus status) in await ReadAsync(cluster))
            {
                haveEnded &= await OwnerOf(key, all).TendAsync(cluster.Client, key, status, retries: random.Next(2) == 0);
            }
        }

        return haveEnded;
    }

    private static Performance OwnerOf(string key, Performance[] all) => all.Single(one => key.StartsWith(one.Key, StringComparison.Ordinal));

    private static async Task<Dictionary<string, WorkflowStatus>> ReadAsync(DikeTestCluster cluster) =>
        await cluster.Client.PlayerPartitions().StatusAsync().ToDictionaryAsync(one => one.Key, one => one.Result);
}
