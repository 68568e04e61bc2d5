using Dike.Testing.Tests.Deploys;
using Dike.Workflows;

namespace Dike.Node.Tests.Deploys;

#pragma warning disable xUnit1051 // These tests wait in virtual time.

/// <summary>Unread signals during upgrades and deploys. An early signal waits for 20 seconds.</summary>
public sealed class SignalDeployTests
{
    [SlowFact]
    public Task SignalFromBeforeLevel7_ReachesItsWorkflow_HoweverOldItIs() => AtLevelAsync(6, async run =>
    {
        await run.Client.Piggy("a").SignalAsync(new Penny(30));
        await run.Client.Piggy("b").SignalAsync(new Penny(70));
        await run.WaitAsync(25);
        await RaiseAsync(run, 8);
        await run.Client.Piggy("sender").OpenAsync("b");
        await run.WaitAsync(3);
        Assert.Equal(WorkflowPhase.Running, (await run.Client.Piggy("b").StatusAsync()).Phase);
        await run.Client.Piggy("a").StartSaveAsync("ann");
        await run.WaitAsync(21);
        Assert.Equal(("ann 30", "by message 70"), (await ResultAsync(run, "a"), await ResultAsync(run, "b")));
        Assert.Empty(await DeadLettersAsync(run));
    });

    [Fact]
    public Task Expiry_InAGroupThatIsIdleSinceLevel7_RunsAtLevel8_WhoseDeadLetterHasTheSignal() => AtLevelAsync(7, async run =>
    {
        await run.Client.Piggy("a").SignalAsync(new Penny(30));
        await RaiseAsync(run, 8);
        await run.WaitAsync(25);

        DikeOutboxEntry letter = Assert.Single(await DeadLettersAsync(run));
        await run.Client.Piggy("a").StartSaveAsync("ann");
        await run.Client.Admin.RetryOutboxEntryAsync(letter.Id);
        await run.WaitAsync(22);
        Assert.Equal("ann 30", await ResultAsync(run, "a"));
    });

    [Fact]
    public Task NewParameter_OfAStartingSignal_DoesNotReachEarlierInstances() => AtLevelAsync(8, async run =>
    {
        await run.Client.Piggy("a").SignalOrStartAsync(new Penny(1), "ann");
        await run.RollAsync(Build<BonusPiggy>, run.Nodes);
        await run.Client.BonusPiggy("a").SignalOrStartAsync(new Penny(2), "bob", bonus: 500);
        long first = (await run.Client.BonusPiggy("a").OutcomeAsync()).Instance;
        await run.WaitAsync(42);

        Assert.Equal("ann 101", (await run.Client.BonusPiggy("a").OutcomeAsync(first)).Value);
        Assert.Equal("bob 502", (await run.Client.BonusPiggy("a").ResultAsync()).Value);
    });

    [Fact]
    public Task Build_ThatWouldDeleteAnUnreadSignal_IsRefused() => AtLevelAsync(8, async run =>
    {
        await run.Client.Piggy("a").SignalAsync(new Penny(1));
        DikeException refusal = await Assert.ThrowsAnyAsync<DikeException>(() => run.RollAsync(Build<DeafPiggy>, run.Nodes));

        Assert.Contains("Piggy 'a' has an unread signal Penny, which this build would delete", refusal.Message, StringComparison.Ordinal);
    });

    [Fact]
    public Task Build_ThatRenamesASignal_IsToldToKeepItsName() => AtLevelAsync(8, async run =>
    {
        await run.Client.Piggy("a").SignalAsync(new Penny(1));
        DikeException refusal = await Assert.ThrowsAnyAsync<DikeException>(() => run.RollAsync(Build<RenamedPiggy>, run.Nodes));

        Assert.Contains("set Name = \"Penny\" in that type's [Awaits]", refusal.Message, StringComparison.Ordinal);
    });

    private static Task AtLevelAsync(int level, Func<DeployScript, Task> script) => DeployScript.RunAsync(
        1,
        async run =>
        {
            await RaiseAsync(run, level);
            await script(run);
        },
        configure: (_, node) => node.LogAt(level));

    private static async Task RaiseAsync(DeployScript run, int level)
    {
        run.Configure = (_, node) => node.LogAt(level);
        await run.RollAsync(Build<Piggy>, run.Nodes);
        await run.WaitAsync(3);
    }

    private static void Build<T>(StateMachineCollection machines)
        where T : class, IStateMachine<T> => machines.Add<Wallet>().Add<T>(ring => ring.Partitions = 1);

    private static async Task<string?> ResultAsync(DeployScript run, string key) => (await run.Client.Piggy(key).ResultAsync()).Value;

    private static async Task<DikeOutboxEntry[]> DeadLettersAsync(DeployScript run) =>
        [.. (await run.Client.Admin.GetOutboxAsync(new OutboxFilter(OutboxParts.DeadLetters))).Entries];
}
