using Dike.Node.Shards;
using Dike.Wire;

namespace Dike.Node.Tests.Running;

/// <summary>Objects that change inside a list: by its types this is checked behind each command.</summary>
internal abstract class Racks
{
    private readonly List<List<long>> _racks = [];

    [Command]
    public void Add(int numbers) => _racks.Add([.. new long[numbers]]);

    [Command]
    public void Share() => _racks.Add(_racks[0]);

    [Command]
    public Reply Fail() => Reply.Reject($"has {_racks.Count}");

    [Query]
    public int Count() => _racks.Count;
}

/// <summary>A build without proofs.</summary>
[StateMachine("Racks")]
internal sealed partial class CheckedRacks : Racks;

/// <summary>A build whose analyzers have taken all commands for proven, which is wrong of one.</summary>
[StateMachine("Racks")]
internal sealed partial class TrustedRacks : Racks
{
    static uint[] IStateMachine<TrustedRacks>.ProvenCommands => TagsOf<TrustedRacks>();

    private static uint[] TagsOf<T>()
        where T : class, IStateMachine<T> => [.. T.Contract.Methods.Where(method => !method.IsQuery).Select(method => method.Tag)];
}

/// <summary>When a node advises a proof, and both ways back from a wrong one that docs/reference/rollback.md gives.</summary>
public sealed class ProofTests
{
    private const int Costly = 2412;
    private const int Halted = 2400;

    [Theory]
    [InlineData(false, RunningHandler.CostlyBytes / sizeof(long), 1)]
    [InlineData(false, 100, 0)]
    [InlineData(true, RunningHandler.CostlyBytes / sizeof(long), 0)]
    public async Task Command_ThatHasALargeStateChecked_IsNamedOnce(bool isProven, int numbers, int warnings)
    {
        await using TestCluster cluster = await StartAsync(1, _ => isProven);

        for (int call = 0; call < 3; call++)
        {
            await cluster.Client.CheckedRacks("k").AddAsync(numbers);
        }

        Assert.Equal(warnings, cluster.Logs[0].Count(Costly));
        Assert.All(cluster.Logs[0].Lines.Where(line => line.EventId == Costly), line =>
            Assert.Matches(@"Racks\.Add .* 327\d\d bytes on key 'k'.*StateDictionary", line.Text));
    }

    [SlowFact]
    public async Task WrongProof_HasHaltedTheGroup_ABuildWithoutProofsGoesOnWithoutThatCommand()
    {
        bool isProven = true;
        await using TestCluster cluster = await StartAsync(3, _ => isProven);
        ICheckedRacks racks = cluster.Client.CheckedRacks("k");
        await racks.AddAsync(1);
        await racks.ShareAsync();

        // Any command on the spoiled key may halt the replicas, if a pause has made an export for undo due.
        await cluster.Client.CheckedRacks("other").AddAsync(1);
        Assert.Equal(2, await racks.CountAsync());

        await Assert.ThrowsAnyAsync<DikeException>(() => cluster.Client.CheckedRacks("k", TestCluster.Unanswered).FailAsync());

        // A third replica that has missed the decision has nobody left to tell it.
        await Eventually.TrueAsync(() => cluster.Logs.Count(log => log.Count(Halted) > 0) >= 2, "the end of a majority");
        for (int node = 0; node < 3; node++)
        {
            await cluster.StopNodeAsync(node);
        }

        isProven = false;
        await cluster.StartAllAsync();

        await RequireEqualAsync(cluster);
        await cluster.Client.CheckedRacks("k").AddAsync(1);
        Assert.Equal((2, 1), (await cluster.Client.CheckedRacks("k").CountAsync(), await cluster.Client.CheckedRacks("other").CountAsync()));
    }

    /// <summary>Only one node has got the new build yet.</summary>
    [SlowFact]
    public async Task WrongProof_HasHaltedOneReplica_ItComesBackFromTheOthers()
    {
        int proven = 0;
        await using TestCluster cluster = await StartAsync(3, node => node == proven);
        ICheckedRacks racks = cluster.Nodes[1]!.Client.CheckedRacks("k");
        await racks.AddAsync(1);

        // What this is answered depends on who leads.
        await ((Task)racks.ShareAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await Assert.ThrowsAnyAsync<DikeException>(() => racks.FailAsync());
        await Eventually.TrueAsync(() => cluster.Logs[0].Count(Halted) > 0, "the end of the replica");
        await cluster.StopNodeAsync(0);
        System.IO.Directory.Delete(cluster.DirectoryOf(0), recursive: true);
        proven = -1;
        await cluster.StartAllAsync();

        await RequireEqualAsync(cluster);
        Assert.Equal((1, 0, 0), (await racks.CountAsync(), cluster.Logs[1].Count(Halted), cluster.Logs[2].Count(Halted)));
    }

    private static Task RequireEqualAsync(TestCluster cluster) => cluster.RequireEqualReplicasAsync("the commands", "Racks");

    private static async Task<TestCluster> StartAsync(int nodes, Func<int, bool> isProven)
    {
        TestCluster cluster = await TestCluster.StartAsync(nodes, (node, options) =>
        {
            // These two classes stand for one source, but would be two revisions.
            options.LogAt(FeatureLevels.Records);
            if (isProven(node))
            {
                options.StateMachines.Add<TrustedRacks>();
            }
            else
            {
                options.StateMachines.Add<CheckedRacks>();
            }
        });
        await cluster.Client.Admin.CreateRingAsync("Racks", 1, nodes);
        return cluster;
    }
}
