using Dike.Client;
using Dike.Node;
using Dike.Node.Replicated;
using Dike.Testing.Tests.Handlers;
using Dike.Testing.Tests.Splits;
using Dike.Testing.Virtual;
using Dike.Wire;

namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Three virtual nodes with tellers and all that they reach in one log. The pouches a and b have 10 and 20 cents.</summary>
internal sealed class Bank(VirtualCluster cluster, ClientShell shell, IDikeClient dike, RecordedLines lines)
{
    public VirtualCluster Cluster => cluster;

    public IDikeClient Dike => dike;

    /// <summary>What journals have logged.</summary>
    public RecordedLines Lines => lines;

    /// <summary>The last slot of the log.</summary>
    public long Slot => Rings(nameof(Teller)).Max(ring => ring.Applied.Value);

    /// <summary>A node would refuse this at its start.</summary>
    public static void KeepClaimsElsewhere(DikeNodeOptions node)
    {
        node.StateMachines.IgnoresProcedures = true;
        node.StateMachines.OptionsOf("dike.unique").Partitions = 2;
    }

    /// <summary>Runs a script. Afterwards the replicas must agree, also when they come from their snapshots.</summary>
    public static async Task RunAsync(Func<Bank, Task> script, bool isOnDisk = false, Action<DikeNodeOptions>? configure = null, bool mayHalt = false)
    {
        var lines = new RecordedLines(nameof(Journal));
        DikeTestClusterOptions options =
            new DikeTestClusterOptions { ConfigureNode = isOnDisk ? SplitCluster.KeepRecordsOnDisk : null, LoggerFactory = lines }
                .AddStateMachine<Abroad>(ring => ring.Partitions = 2)
                .AddRing<Teller>(InOneLog).AddRing<Pouch>(InOneLog).AddRing<Journal>(InOneLog)
                .AddRing<Rack>(InOneLog).AddUniqueValues(InOneLog)
                .Configure(node => configure?.Invoke(node));
        using var cluster = new VirtualCluster(options, 1, TimeSpan.FromMilliseconds(1));
        Task work = Task.CompletedTask;
        await cluster.Loop.RunAsync(() =>
        {
            for (work = StartAsync(); !work.IsCompleted;)
            {
                cluster.Loop.Step();
            }
        });
        await work;
        if (!mayHalt)
        {
            cluster.ThrowIfBroken();
        }

        static void InOneLog(StateMachineOptions ring) => ring.Partitions = 1;

        async Task StartAsync()
        {
            await cluster.StartAsync(cluster.Nodes);
            await cluster.BalanceAsync();
            var process = new VirtualProcess("client", cluster.Loop, cluster.Network);
            ClientShell shell = cluster.CreateShell(process);
            var bank = new Bank(cluster, shell, new DikeClient(shell, process.Time), lines);
            await bank.RunAsync("open a 10", "open b 20");
            await bank.PauseAsync(TimeSpan.FromSeconds(1));
            await script(bank);
            if (!mayHalt)
            {
                await cluster.VerifyReplicasAsync();
                await cluster.SnapshotAndRestoreAsync(cluster.Nodes);
                await cluster.VerifyReplicasAsync();
            }
        }
    }

    /// <summary>A ring's state on each node that runs.</summary>
    public IEnumerable<AppliedRing> Rings(string ring) =>
        cluster.Replicas.Select(replica => replica.AppliedRing.Rings.OfRing(ring)).OfType<AppliedRing>().Distinct();

    public Task<string> RunAsync(params string[] script) => dike.Teller("t").RunAsync(script);

    public Task<string> ReadAsync(params string[] script) => dike.Teller("t").ReadAsync(script);

    public Task<CommandRejectedException> RefusalAsync(params string[] script) =>
        Assert.ThrowsAsync<CommandRejectedException>(() => RunAsync(script));

    public Task PauseAsync(TimeSpan time) => cluster.Loop.DelayAsync(time);

    /// <summary>Has the pouches prepare a part that adds cents, as a coordinator would. Without a commit, they abort it after a second.</summary>
    /// <returns>Commits it.</returns>
    public async Task<Func<Task>> LockAsync(string pouch, long cents)
    {
        RingRoute abroad = cluster.Rings.Single(ring => ring.Name == nameof(Abroad));
        var id = new TransactionId(abroad.Partitions[abroad.PartitionOf("x")].Group, cluster.Loop.Now.UtcTicks, Slot);
        uint add = Rings(nameof(Pouch)).First().Contract.Methods.Single(method => method.Name == nameof(Pouch.Add)).Tag;
        var coordinator = new GroupAddress(nameof(Abroad), nameof(Abroad), "x");
        await SendAsync(nameof(Pouch), pouch, new PreparePart(id, default, default, coordinator, [new(add, pouch, BitConverter.GetBytes(cents))]));
        return () => SendAsync(nameof(Pouch), pouch, new FinishPart(id, default, IsCommitted: true));
    }

    /// <summary>Sends what no generated client would.</summary>
    public async Task SendAsync(string ring, string key, TransactionMessage message) => await shell.CallAsync(
        new KeyedRequest(ring, ring, TransactionPart.Command, Consistency.Linearizable, key, message.Encode(), null)
        {
            Timeout = TimeSpan.FromSeconds(5),
        },
        CancellationToken.None);
}
