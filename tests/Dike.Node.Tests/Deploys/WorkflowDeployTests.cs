using Dike.Testing;
using Dike.Testing.Tests.Deploys;
using Dike.Workflows;
using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

#pragma warning disable xUnit1051 // These tests wait in virtual time.

/// <summary>Each script begins with the trip "old", which has paid 100 and waits for its signal.</summary>
public sealed class WorkflowDeployTests
{
    private static string Fixture => Path.Combine(AppContext.BaseDirectory, "Deploys", "history1.dikebak");

    [SlowFact]
    public Task Edit_IsRefusedByTheFirstNode_UntilTheInstanceHasEnded() => WithTripAsync(3, async run =>
    {
        string code = (await run.Client.Trip("old").StatusAsync()).Code[..8];
        string refusal = await RefusalAsync<TippedTrip>(run);
        Assert.Contains("[Workflow(Retired = true)]", refusal, StringComparison.Ordinal);
        Assert.Contains($"[Workflow(Continues = \"{code}\")]; this instance's recorded steps match", refusal, StringComparison.Ordinal);

        await run.RollAsync(Build<Trip>, run.Nodes[0]);
        Assert.Equal(50, await BoardAsync(run.Client, "old"));
        await run.WaitAsync(1);
        await run.RollAsync(Build<TippedTrip>, run.Nodes);
        Assert.Equal(50, await run.Client.Trip("old").WaitForGoAsync());
    });

    [SlowFact]
    public Task RetiredMethod_EndsItsInstances_AndARollbackIsCheckedToo() => WithTripAsync(3, async run =>
    {
        await run.RollAsync(Build<RetiringTrip>, run.Nodes);
        await run.Client.Trip("new").StartGoAsync(100);
        await run.WaitAsync(1);
        Assert.Contains("Trip 'new' is running", await RefusalAsync<Trip>(run), StringComparison.Ordinal);

        Assert.Equal((50, 55), (await BoardAsync(run.Client, "old"), await BoardAsync(run.Client, "new")));
    });

    [SlowFact]
    public Task Continues_TakesOnlyInstancesWhoseStepsMatch() => WithTripAsync(3, async run =>
    {
        Assert.Contains("step 1 was effect Pay, and the code now has delay", await RefusalAsync<DelayedTrip>(run), StringComparison.Ordinal);
        Assert.Contains("step 1, effect Pay, had other arguments", await RefusalAsync<DearerTrip>(run), StringComparison.Ordinal);

        await run.RollAsync(Build<ContinuedTrip>, run.Nodes);
        Assert.Equal(55, await BoardAsync(run.Client, "old"));
        await run.Cluster.VerifyReplicasAsync();
    });

    [Fact]
    public Task InstanceThatStartsDuringTheRollout_HoldsItUp() => WithTripAsync(3, async run =>
    {
        await BoardAsync(run.Client, "old");
        await run.WaitAsync(1);
        await run.RollAsync(Build<TippedTrip>, run.Nodes[0]);
        await run.Client.Trip("late").StartGoAsync(100);
        await run.WaitAsync(1);

        await Assert.ThrowsAsync<DikeConfigurationException>(() => run.RollAsync(Build<TippedTrip>, run.Nodes[1]));
        Assert.Equal(50, await BoardAsync(run.Client, "late"));
    });

    [Fact]
    public Task FailedInstance_IsRetriedOnTheFix() => WithTripAsync(1, async run =>
    {
        var failure = await Assert.ThrowsAsync<WorkflowFailedException>(() => BoardAsync(run.Client, "old", guests: 0));
        Assert.Matches(@"docs/guides/workflows\.(md|html)#failures$", failure.HelpLink);
        await run.RollAsync(Build<TippedTrip>, run.Nodes);
        await run.Client.Trip("old").RetryAsync();

        Assert.Equal(110, await run.Client.Trip("old").WaitForGoAsync());
    });

    [SlowFact]
    public Task FailedInstance_ThatHasPaid_HoldsUpABuildThatCouldNotRetryIt() => WithTripAsync(3, async run =>
    {
        await Assert.ThrowsAsync<WorkflowFailedException>(() => BoardAsync(run.Client, "old", guests: 0));
        await run.WaitAsync(1);
        Assert.Matches("Trip 'old' has failed.*could not retry it: step 1 was effect Pay.*Retired = true", await RefusalAsync<DelayedTrip>(run));

        await run.RollAsync(Build<RetiringTrip>, run.Nodes);
        await run.Client.Trip("old").CancelAsync();
        await run.WaitAsync(1);
        await run.RollAsync(Build<DelayedTrip>, run.Nodes);
        Assert.Equal(WorkflowPhase.Cancelled, (await run.Client.Trip("old").StatusAsync()).Phase);
    });

    [Fact]
    public Task Development_ContinuesWhatMatches_AndFailsTheRestWithoutLosingIt() => WithTripAsync(1, async run =>
    {
        await run.Client.Trip("other").StartGoAsync(100);
        run.Configure = (_, node) => node.IsDevelopment = true;
        await run.RollAsync(Build<TippedTrip>, run.Nodes);
        Assert.Equal(55, await BoardAsync(run.Client, "old"));

        await run.RollAsync(Build<DelayedTrip>, run.Nodes);
        var failure = await Assert.ThrowsAsync<WorkflowFailedException>(() => BoardAsync(run.Client, "other"));
        Assert.Contains("was edited, and step 1 was effect Pay", failure.Message, StringComparison.Ordinal);

        await run.RollAsync(Build<Trip>, run.Nodes);
        await run.Client.Trip("other").RetryAsync();
        Assert.Equal(50, await run.Client.Trip("other").WaitForGoAsync());
    });

    [Fact]
    public async Task StoredBackup_IsRestoredOnlyWithItsCode()
    {
        if (Environment.GetEnvironmentVariable("DIKE_WRITE_GOLDEN") == "1" && !File.Exists(Fixture))
        {
            await WriteFixtureAsync();
        }

        var refusal = await Assert.ThrowsAsync<ContractMismatchException>(
            () => DikeTestCluster.StartFromBackupAsync(Fixture, new DikeTestClusterOptions().AddStateMachine<TippedTrip>()));
        Assert.Contains("Retired = true", refusal.Message, StringComparison.Ordinal);

        await using var cluster = await DikeTestCluster.StartFromBackupAsync(Fixture, new DikeTestClusterOptions().AddStateMachine<RetiringTrip>());
        Assert.Equal(50, await BoardAsync(cluster.Client, "old"));
    }

    private static async Task WriteFixtureAsync()
    {
        await using var source = await DikeTestCluster.StartAsync<Trip>(nodes: 1);
        await source.Client.Trip("old").StartGoAsync(100);
        await source.RunUntilIdleAsync();
        System.IO.Directory.CreateDirectory(Path.GetDirectoryName(Fixture)!);
        await using FileStream file = File.Create(Fixture);
        await DikeBackup.CreateAsync(source.Client, file);
    }

    private static void Build<T>(StateMachineCollection machines)
        where T : class, IStateMachine<T> => machines.Add<Wallet>().Add<T>(ring => ring.Partitions = 1);

    private static Task WithTripAsync(int nodes, Func<DeployScript, Task> script) => RunAsync(nodes, async run =>
    {
        await run.RollAsync(Build<Trip>, run.Nodes);
        await run.WaitAsync(3);
        await run.Client.Trip("old").StartGoAsync(100);
        await run.WaitAsync(1);
        await script(run);
    });

    private static async Task<string> RefusalAsync<T>(DeployScript run)
        where T : class, IStateMachine<T> =>
        (await Assert.ThrowsAsync<DikeConfigurationException>(() => run.RollAsync(Build<T>, run.Nodes[0]))).Message;

    private static async Task<int> BoardAsync(IDikeClient client, string key, int guests = 2)
    {
        await client.Trip(key).SignalAsync(new Boarding(guests));
        return await client.Trip(key).WaitForGoAsync();
    }
}
