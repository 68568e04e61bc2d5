using Dike.Node;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Events;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>The base of tests of the consumer "ear" on one partition of bells, which retains about 19 events.</summary>
public abstract class ConsumerScript
{
    private protected Listener Ear { get; } = new();

    private protected DeployScript Run { get; private set; } = null!;

    /// <summary>How nodes that start from now on register the consumer; null if they do not.</summary>
    protected DikeConsumerStart? Start { get; set; } = DikeConsumerStart.Oldest;

    /// <summary>Whether they register it without choosing a start.</summary>
    protected bool HasDefaultStart { get; set; }

    protected int? Level { get; set; }

    protected IDikeAdmin Admin => Run.Client.Admin;

    protected static async Task<string> RefusalAsync(Task order) => (await Assert.ThrowsAsync<DikeConfigurationException>(() => order)).Message;

    protected Task RunAsync(Func<Task> script, int nodes = 1, int partitions = 1) => BellScript.RunAsync(
        run =>
        {
            Run = run;
            run.Cluster.Services = Ear;
            return script();
        },
        node =>
        {
            node.StateMachines.OptionsOf(nameof(Bell)).Partitions = partitions;
            node.StateMachines.OptionsOf(nameof(Bell)).MaxEventBytes = 4 << 10;
            node.LogAt(Level);
            if (Start is { } start)
            {
                node.StateMachines.AddConsumer<Bell, Listener>("ear", ear => ear.Start = start);
            }
            else if (HasDefaultStart)
            {
                node.StateMachines.AddConsumer<Bell, Listener>("ear");
            }
        },
        nodes,
        Level);

    protected Task IdleAsync() => new IdleWait(Run.Cluster).RunAsync();

    protected async Task<DikeConsumerStatus> StatusAsync() => (await Admin.GetConsumersAsync()).Consumers.Single();

    protected async Task<string> WarningsAsync()
    {
        // Nodes sample their groups about once a second.
        await Run.WaitAsync(6);
        return string.Join('\n', (await Admin.GetStatusAsync()).SelectMany(node => node.Warnings));
    }
}
