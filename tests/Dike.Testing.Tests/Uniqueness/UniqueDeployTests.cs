using Dike.Node;
using Dike.Testing.Tests.Deploys;

namespace Dike.Testing.Tests.Uniqueness;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class UniqueDeployTests
{
    [SlowFact]
    public Task RuleOnExistingData_ReportsDuplicates_UntilTheyAreFixed() => DeployScript.RunAsync(3, async run =>
    {
        IDikeClient dike = run.Client;
        await run.RollAsync(Build<LooseBadge>, run.Nodes);
        await Task.WhenAll(Enumerable.Range(0, 600)
            .Select(id => dike.Badge($"{id}").SetAsync(id < 50 ? "crowd" : id is 50 or 599 ? "pair" : $"n{id}")));

        await run.RollAsync(Build<Badge>, run.Nodes);

        Assert.Equal("598", await dike.BadgePartitions().OwnerOfNameAsync("n598"));
        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => dike.BadgePartitions().OwnerOfNameAsync("pair"));
        Assert.Equal("unique-ambiguous", refusal.RejectionCode);
        List<IReadOnlyList<string>> duplicates = await dike.BadgePartitions().DuplicatesOfNameAsync().ToListAsync();
        Assert.Equal([2, 50], duplicates.Select(keys => keys.Count).Order());
        await run.Cluster.UntilAsync("a warning", () => HasWarning(run));
        await dike.Badge("50").SetAsync("pair");
        await dike.Badge("599").SetAsync("other");
        await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Badge("new").SetAsync("pair"));
        await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Badge("new").SetAsync("crowd"));
        await Task.WhenAll(Enumerable.Range(1, 49).Select(id => dike.Badge($"{id}").SetAsync("")));

        Assert.Equal("0", await dike.BadgePartitions().OwnerOfNameAsync("crowd"));
        Assert.Empty(await dike.BadgePartitions().DuplicatesOfNameAsync().ToListAsync());
        await run.WaitAsync(60);
        Assert.False(HasWarning(run));
    });

    [SlowFact]
    public Task RuleThatWasRemoved_ClaimsAgain_AndSoDoesAMigrationMethod() => DeployScript.RunAsync(3, async run =>
    {
        IDikeClient dike = run.Client;
        await run.RollAsync(Build<Badge>, run.Nodes);
        await dike.Badge("ann").SetAsync("first");
        await run.RollAsync(Build<LooseBadge>, run.Nodes);
        await dike.Badge("ann").SetAsync("second");

        await run.RollAsync(Build<Badge>, run.Nodes);
        await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Badge("bob").SetAsync("second"));
        await dike.Badge("bob").SetAsync("first");
        await run.RollAsync(Build<MigratedBadge>, run.Nodes);

        Assert.Equal("ann", await dike.BadgePartitions().OwnerOfNameAsync("second!"));
        Assert.Null(await dike.BadgePartitions().OwnerOfNameAsync("second"));
    });

    [SlowFact]
    public Task MigrationOfAnotherMember_KeepsTheClaims() => DeployScript.RunAsync(3, async run =>
    {
        await run.RollAsync(Build<Badge>, run.Nodes);
        await run.Client.Badge("ann").SetAsync("first");
        Assert.Equal("ann", await run.Client.BadgePartitions().OwnerOfNameAsync("first"));
        await run.RollAsync(Build<CountedBadge>, run.Nodes[0]);

        // These replicas wait for the switch, so they cannot have claimed anything again.
        Assert.Contains(run.Nodes[0].Replicas, one => one.AppliedRing.Tables is { Revision.Migrates: true, ClaimedRules.Count: 1 });
        await run.RollAsync(Build<CountedBadge>, run.Nodes[1..]);
        await Assert.ThrowsAsync<CommandRejectedException>(() => run.Client.Badge("bob").SetAsync("first"));
        await run.Cluster.VerifyReplicasAsync();
    });

    [Fact]
    public Task FirstRuleOfAnApp_BringsItsRing() => DeployScript.RunAsync(3, async run =>
    {
        IDikeClient dike = run.Client;
        await run.RollAsync(machines => machines.Add<Wallet>().AddRing<LooseBadge>(), run.Nodes);
        await dike.Badge("ann").SetAsync("first");

        await run.RollAsync(machines => machines.Add<Wallet>().AddRing<Badge>(), run.Nodes);

        await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Badge("bob").SetAsync("first"));
        Assert.Equal("ann", await dike.BadgePartitions().OwnerOfNameAsync("first"));
    });

    [Fact]
    public Task Purge_DuringAHalfFinishedDeploy_NamesIt_AndSucceedsAfterIt() => DeployScript.RunAsync(3, async run =>
    {
        await run.RollAsync(Build<LooseBadge>, run.Nodes);
        await run.Client.Badge("ann").SetAsync("first");
        await run.RollAsync(Build<Badge>, run.Nodes[0]);

        var error = await Assert.ThrowsAsync<DikeUnavailableException>(() => run.Client.Admin.PurgeAsync(TimeSpan.FromSeconds(5)));
        await run.RollAsync(Build<Badge>, run.Nodes[1..]);
        await run.Client.Admin.PurgeAsync(TimeSpan.FromSeconds(30));

        Assert.Matches("On node 'node-1'.*Finish the deploy or roll it back", error.Message);
    });

    private static bool HasWarning(DeployScript run) => run.Cluster.Replicas.Where(one => one.IsLeader)
        .SelectMany(one => one.FindWarnings(0)).Any(warning => warning?.StartsWith("Duplicates", StringComparison.Ordinal) == true);

    private static void Build<T>(StateMachineCollection machines)
        where T : class, IStateMachine<T> => machines.Add<Wallet>().AddRing<T>(ring => ring.Partitions = 2).AddUniqueValues();
}

[StateMachine, DikeUnique("Name", nameof(_name))]
public sealed partial class Badge
{
    private string _name = "";
    private int _changes;

    [Command]
    public void Set(string name)
    {
        _name = name;
        _changes++;
    }
}

[StateMachine(nameof(Badge), ClientName = nameof(LooseBadge))]
public sealed partial class LooseBadge
{
    private string _name = "";
    private int _changes;

    [Command]
    public void Set(string name)
    {
        _name = name;
        _changes++;
    }
}

[StateMachine(nameof(Badge), ClientName = nameof(MigratedBadge)), DikeUnique("Name", nameof(_name))]
public sealed partial class MigratedBadge
{
    private string _name = "";
    private int _count;

    [Command]
    public void Set(string name)
    {
        _name = name;
        _count++;
    }

    [Migrate]
    private static NewBadge Convert(OldBadge old) => new(old._name + "!", old._changes);

    private sealed record OldBadge(string _name, int _changes);

    private sealed record NewBadge(string _name, int _count);
}

[StateMachine(nameof(Badge), ClientName = nameof(CountedBadge)), DikeUnique("Name", nameof(_name))]
public sealed partial class CountedBadge
{
    private string _name = "";
    private decimal _changes;

    [Command]
    public void Set(string name)
    {
        _name = name;
        _changes++;
    }

    [Migrate(nameof(_changes))]
    private static decimal Convert(int old) => old;
}
