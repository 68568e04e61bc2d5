using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Tests.Stuck;
using Dike.Workflows;
using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

/// <summary>What an operator sees of ordinary starts, restarts and deploys. Each script also includes a first start.</summary>
public sealed class QuietDeployTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public Task RestartsAndDeploys_UnderLoad_LogNoWarning(int nodes, bool isDevelopment) => RunAsync(nodes, async run =>
    {
        run.Configure = (_, settings) =>
        {
            settings.IsDevelopment = isDevelopment;
            settings.IsOnOneHost = true;
        };
        Task steps = StepsAsync();
        while (!steps.IsCompleted)
        {
            await run.PayAsync(1);
            await run.WaitAsync(0.01);
        }

        await steps;
        run.Warnings.AssertNone();
        Assert.Equal(nodes > 1, run.Log.Exists(line => line.Contains("once every node has that machine", StringComparison.Ordinal)));
        Assert.Contains(run.Log, line => line.Contains("Wallet has changed, so the node first imports each key", StringComparison.Ordinal));

        async Task StepsAsync()
        {
            await RollAsync(machines => machines.Add<Wallet>(), [run.Leader]);
            await run.StopAllAsync();
            await run.StartAsync<Wallet>(run.Nodes);
            await run.Cluster.SettleAsync();
            await RollAsync(machines => machines.Add<Wallet>(), run.Nodes);
            await RollAsync(machines => machines.Add<FeeWallet>(), run.Nodes);
            await RollAsync(machines => machines.Add<FeeWallet>().Add<Inventory>(), run.Nodes);
            await run.Client.Inventory("tea").RestockAsync(1, CancellationToken.None);
        }

        async Task RollAsync(Action<StateMachineCollection> build, VirtualNode[] turns)
        {
            foreach (VirtualNode node in turns)
            {
                await run.RollAsync(build, node);
                await run.WaitAsync(2);
            }
        }
    });

    [Fact]
    public Task NodeThatIsStarting_DoesNotSayThatItsRingsAreMissing() => RunAsync(3, async run =>
    {
        await run.StopAllAsync();
        await run.StartAsync<Wallet>(run.Nodes[0]);

        string finding = Assert.Single(run.Nodes[0].Runtime!.Parts.Diagnosis.Read().Findings);
        Assert.StartsWith("It does not know the cluster's rings yet", finding, StringComparison.Ordinal);
        await run.StartAsync<Wallet>(run.Nodes);
    });

    [Fact]
    public Task FailedWorkflow_LogsOneWarning_ThatNamesNoTimer() => RunAsync(1, async run =>
    {
        await run.RollAsync(machines => machines.Add<Wallet>().Add<Doomed>(), run.Nodes);
        await run.Client.Doomed("job").StartRunAsync(CancellationToken.None);
        await run.WaitAsync(2);

        Assert.Matches("^Warning 2504 .*workflow Doomed on key 'job'.*Out of tea.*dike workflows", Assert.Single(run.Warnings.Lines));
    });
}

[StateMachine]
internal sealed partial class Doomed
{
    [Workflow]
    private static async WorkflowTask Run(WorkflowContext<Doomed> flow)
    {
        await flow.Delay(TimeSpan.FromMilliseconds(100));
        throw new InvalidOperationException("Out of tea.");
    }
}
