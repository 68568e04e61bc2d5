using Dike.Client;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Testing.Workloads;
using Microsoft.Extensions.Logging.Abstractions;
using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

/// <summary>The class <see cref="Wallet"/> becomes <see cref="Pouch"/>, or is dropped while that is added.</summary>
public sealed class RenamedMachineTests
{
    private const string Advice = "[StateMachine(\"Wallet\")]";

    private static CancellationToken Token => CancellationToken.None;

    [Theory]
    [InlineData(1, true)]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public Task Restart_CreatesNoRing_AndTheAttributeBringsTheDataBack(int nodes, bool isKilled) => RunAsync(nodes, async run =>
    {
        await (isKilled ? Task.CompletedTask : run.StopAllAsync());
        await run.StartAsync(Declared, run.Nodes);
        await run.WaitAsync(5);

        DikeException error = await Assert.ThrowsAsync<DikeNotFoundException>(() => run.Client.Pouch("key").PayAsync(10, Token));
        Assert.Equal(Outcome.NotApplied, error.Outcome);
        Assert.Contains(Advice, error.Message, StringComparison.Ordinal);
        Assert.Equal(["Wallet"], await RingsAsync(run));

        await run.StartAsync(machines => machines.Add<Wallet>(), run.Nodes);
        Assert.Equal(1012, await run.PayAsync(10));
    });

    [Fact]
    public Task RollingDeploy_CreatesNoRing_UntilTheOldOneIsDeleted() => RunAsync(3, async run =>
    {
        foreach (VirtualNode node in run.Nodes)
        {
            await node.StopAsync();
            await run.WaitAsync(5);
            await run.StartAsync(Declared, node);
            await run.WaitAsync(5);
            Assert.Equal(["Wallet"], await RingsAsync(run));
        }

        await run.Client.Admin.Cluster.DeleteRingAsync("Wallet", force: true, Token);
        await run.WaitAsync(5);
        Assert.Equal(11, await run.Client.Pouch("key").PayAsync(10, Token));
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public Task CreateRing_IsRejected_WhileOldNodesHaveTheMachine(int replicas) => RunAsync(
        3,
        async run =>
        {
            // With one replica, the new node holds none of the data.
            VirtualNode renamed = run.Followers[0];
            await run.StartAsync(machines => machines.Add<Pouch>(), renamed);
            await run.WaitAsync(5);
            var process = new VirtualProcess("admin", run.Cluster.Loop, run.Cluster.Network);
            var settings = new ClientSettings([renamed.Address], TimeSpan.FromSeconds(5), 1, 1 << 20, "");
            IDikeAdmin admin = new DikeClient(new ClientShell(settings, NullLogger.Instance, process), process.Time).Admin;

            var error = await Assert.ThrowsAsync<CommandRejectedException>(() => admin.CreateRingAsync("Pouch", 1, 3, null, Token));
            Assert.Contains(Advice, error.Message, StringComparison.Ordinal);
            Assert.Equal(["Wallet"], await RingsAsync(run));
        },
        replicas);

    [Fact]
    public Task OnlyCopy_OnANodeThatIsDown_CountsAsData() => RunAsync(
        3,
        async run =>
        {
            (VirtualNode holder, VirtualNode[] others) = (run.Leader, run.Followers);
            await holder.StopAsync();
            await run.StartAsync(Declared, others);
            await run.WaitAsync(15);
            Assert.Equal(["Wallet"], await RingsAsync(run));
        },
        replicas: 1);

    [Fact]
    public Task EmptyRing_HoldsNothingUp_EvenWithANodeDown() => RunAsync(3, async run =>
    {
        await run.StartAsync(machines => machines.Add<Wallet>().Add<Logbook>(ring => ring.Partitions = 2), run.Nodes);
        Assert.Equal(0, await run.Client.Logbook("key").CountAsync(Token));

        await run.StopAllAsync();
        await run.StartAsync(machines => Declared(machines.Add<Wallet>()), run.Nodes[0], run.Nodes[1]);
        await run.WaitAsync(10);
        Assert.Equal(11, await run.Client.Pouch("key").PayAsync(10, Token));
    });

    [Fact]
    public Task MachineThatHasARing_GetsMore_BesideALostOne() => RunAsync(3, async run =>
    {
        await run.StartAsync(machines => Declared(machines.Add<Wallet>()), run.Nodes);
        Assert.Equal(11, await run.Client.Pouch("key").PayAsync(10, Token));

        await run.StartAsync(Declared, run.Nodes);
        await run.Client.Admin.CreateRingAsync("Pouch", 1, 3, "second", Token);
        Assert.Equal(22, await run.Client.Pouch("key").PayAsync(10, Token));
        Assert.Equal(["Pouch", "Wallet", "second"], await RingsAsync(run));
    });

    [Fact]
    public Task NodeWithBothMachines_ShowsThatTheyAreTwo() => RunAsync(3, async run =>
    {
        await run.StartAsync(machines => Declared(machines.Add<Wallet>()), run.Nodes[1], run.Nodes[2]);
        await run.StartAsync(Declared, run.Nodes[0]);
        await run.WaitAsync(5);
        Assert.Equal((11, 1012), (await run.Client.Pouch("key").PayAsync(10, Token), await run.PayAsync(10)));
    });

    private static void Declared(StateMachineCollection machines) => machines.Add<Pouch>(ring => ring.Partitions = 2);

    private static async Task<string[]> RingsAsync(DeployScript run) =>
        [.. (await run.Client.Admin.GetRoutingTableAsync(Token)).Rings.Select(ring => ring.Name)];
}
