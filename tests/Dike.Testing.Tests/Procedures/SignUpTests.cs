using System.Collections.Concurrent;
using Dike.Node;

namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>A command that gains a unique value whose claim is in its own log, under each kind of rollback.</summary>
public sealed class SignUpTests
{
    private static readonly ConcurrentDictionary<string, int> Runs = new();

    [Theory]
    [InlineData(nameof(FieldsUser))]
    [InlineData(nameof(ReplayUser))]
    [InlineData(nameof(ExportUser))]
    [InlineData(nameof(CollectionUser))]
    public async Task Handler_RunsOnce_AndATakenValueLeavesNoTrace(string machine)
    {
        await using DikeTestCluster cluster = await StartAsync();
        User ann = UserOf(cluster.Client, machine, "ann");
        User bob = UserOf(cluster.Client, machine, "bob");

        Assert.Equal(1, await ann.SignUp("a", $"{machine} new"));
        Assert.Equal("unique-taken", await RefusalAsync(bob.SignUp("a", $"{machine} new and taken")));
        Assert.Equal(1, await bob.SignUp("b", $"{machine} second"));
        await bob.Visit();
        Assert.Equal(3, await bob.SignUp("c", $"{machine} renamed"));
        await bob.Visit();
        Assert.Equal("unique-taken", await RefusalAsync(bob.SignUp("a", $"{machine} renamed and taken")));

        Assert.Equal([1, 1, 1, 1, 1], Runs.Where(run => run.Key.StartsWith(machine, StringComparison.Ordinal)).Select(run => run.Value));
        Assert.Equal(("a 1", "c 4"), (await ann.Read(), await bob.Read()));
        await cluster.SnapshotAndRestoreAsync();
        Assert.Equal(("a 1", "c 4"), (await ann.Read(), await bob.Read()));
    }

    [Fact]
    public async Task StateThatFailsItsCheck_FailsBeforeTheClaim()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeClient dike = cluster.Client;
        await dike.ExportUser("ann").SignUpAsync("a", "first");
        await dike.ExportUser("bob").VisitAsync();

        await Assert.ThrowsAsync<CommandFailedException>(() => dike.ExportUser("bob").ShareAsync("a"));
        await Assert.ThrowsAsync<CommandFailedException>(() => dike.ExportUser("cy").ShareAsync("a"));

        Assert.Equal(" 1", await dike.ExportUser("bob").ReadAsync());
        Assert.Equal(2, await dike.ExportUserPartitions().CountAsync());
    }

    internal static void CountRun(string call) => Runs.AddOrUpdate(call, 1, static (_, runs) => runs + 1);

    private static async Task<string> RefusalAsync(Task call) => (await Assert.ThrowsAsync<CommandRejectedException>(() => call)).RejectionCode;

    private static async Task<DikeTestCluster> StartAsync()
    {
        DikeTestCluster cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { Nodes = 1 }.Configure(node => node.Rehearse = false).AddUniqueValues(InOneLog)
                .AddRing<FieldsUser>(InOneLog).AddRing<ReplayUser>(InOneLog).AddRing<ExportUser>(InOneLog).AddRing<CollectionUser>(InOneLog));

        // Until the leaders' backfill has ended, a command is prepared.
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        return cluster;

        static void InOneLog(StateMachineOptions ring) => ring.Partitions = 1;
    }

    private static User UserOf(IDikeClient dike, string machine, string key) => machine switch
    {
        nameof(FieldsUser) => new(
            (name, call) => dike.FieldsUser(key).SignUpAsync(name, call),
            () => dike.FieldsUser(key).VisitAsync(),
            () => dike.FieldsUser(key).ReadAsync()),
        nameof(ReplayUser) => new(
            (name, call) => dike.ReplayUser(key).SignUpAsync(name, call),
            () => dike.ReplayUser(key).VisitAsync(),
            () => dike.ReplayUser(key).ReadAsync()),
        nameof(ExportUser) => new(
            (name, call) => dike.ExportUser(key).SignUpAsync(name, call),
            () => dike.ExportUser(key).VisitAsync(),
            () => dike.ExportUser(key).ReadAsync()),
        _ => new(
            (name, call) => dike.CollectionUser(key).SignUpAsync(name, call),
            () => dike.CollectionUser(key).VisitAsync(),
            () => dike.CollectionUser(key).ReadAsync()),
    };

    private sealed record User(Func<string, string, Task<int>> SignUp, Func<Task> Visit, Func<Task<string>> Read);
}

/// <summary>A sign-up counts as a visit. Each heir keeps its visits in another kind of state.</summary>
internal abstract class UserBase
{
    private string _name = "";

    protected abstract int Visits { get; }

    [Command]
    public int SignUp(string name, string call)
    {
        SignUpTests.CountRun(call);
        _name = name;
        AddVisit();
        return Visits;
    }

    [Command]
    public void Visit() => AddVisit();

    [Query]
    public string Read() => $"{_name} {Visits}";

    protected abstract void AddVisit();
}

[StateMachine, DikeUnique("Name", "_name")]
internal sealed partial class FieldsUser : UserBase
{
    private int _visits;

    protected override int Visits => _visits;

    protected override void AddVisit() => _visits++;
}

[StateMachine, DikeUnique("Name", "_name")]
internal sealed partial class ReplayUser : UserBase
{
    private readonly List<int> _visits = [];

    protected override int Visits => _visits.Count;

    protected override void AddVisit() => _visits.Add(Visits);
}

[StateMachine, DikeUnique("Name", "_name")]
internal sealed partial class ExportUser : UserBase
{
    private readonly List<List<int>> _visits = [];

    protected override int Visits => _visits.Count;

    /// <summary>Leaves one list in two places.</summary>
    [Command]
    public void Share(string name)
    {
        SignUp(name, nameof(Share));
        _visits.Add(_visits[0]);
    }

    protected override void AddVisit() => _visits.Add([Visits]);
}

[StateMachine, DikeUnique("Name", "_name")]
internal sealed partial class CollectionUser : UserBase
{
    private readonly StateDictionary<int, int> _visits = new();

    protected override int Visits => _visits.Count;

    protected override void AddVisit() => _visits[Visits] = 1;
}
