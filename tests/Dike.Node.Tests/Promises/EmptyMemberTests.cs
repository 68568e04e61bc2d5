using Dike.Testing;
using Dike.Wire;

namespace Dike.Node.Tests.Promises;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Among several members of a unique rule, an empty one is a value.</summary>
public sealed class EmptyMemberTests
{
    private int _level = FeatureLevels.Newest;

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task OnlyNullIsNoValue_UnlessAllAreEmpty(int partitions)
    {
        await using DikeTestCluster cluster = await StartAsync(partitions);
        IDikeClient dike = cluster.Client;
        (string? Parent, string Name, bool IsValue)[] cases = [("", "docs", true), ("docs", "", true), (null, "docs", false), ("", "", false)];

        foreach ((int index, (string? parent, string name, bool isValue)) in cases.Index())
        {
            await dike.Binder($"first{index}").MoveAsync(parent, name);
            Exception? refusal = await Record.ExceptionAsync(() => dike.Binder($"second{index}").MoveAsync(parent, name));

            Assert.Equal(isValue ? "Path" : null, ((CommandRejectedException?)refusal)?.UniqueName);
            Assert.Equal(isValue ? $"first{index}" : null, await dike.BinderPartitions().OwnerOfPathAsync(parent, name));
        }

        await dike.Binder("first0").MoveAsync(null, "docs");
        await dike.Binder("second0").MoveAsync("", "docs");
        Assert.Equal("second0", await dike.BinderPartitions().OwnerOfPathAsync("", "docs"));
        await Assert.ThrowsAsync<CommandRejectedException>(() => dike.TransactAsync(all => all.Binder("third").Move("", "docs")));
        await cluster.VerifyReplicasAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task ValuesFromBeforeTheLevel_AreClaimed_AndDuplicatesStay(int partitions)
    {
        _level = FeatureLevels.EmptyMembers - 1;
        await using DikeTestCluster cluster = await StartAsync(partitions);
        IDikeClient dike = cluster.Client;
        await Task.WhenAll(dike.Binder("a").MoveAsync("", "docs"), dike.Binder("b").MoveAsync("", "docs"), dike.Binder("c").MoveAsync("", "mail"));
        await dike.Binder("d").MoveAsync("c", "inbox");
        await AssertOwnerAsync(null, "", "mail");

        _level = FeatureLevels.EmptyMembers;
        await cluster.Nodes[0].RestartAsync();
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3));

        await AssertOwnerAsync("c", "", "mail");
        await AssertOwnerAsync("d", "c", "inbox");
        await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Binder("e").MoveAsync("", "mail"));
        await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Binder("e").MoveAsync("", "docs"));
        Assert.Equal(["a", "b"], Assert.Single(await dike.BinderPartitions().DuplicatesOfPathAsync().ToListAsync()));

        await dike.Binder("a").MoveAsync("", "docs");
        await dike.Binder("b").MoveAsync("", "papers");
        await cluster.SnapshotAndRestoreAsync();
        await AssertOwnerAsync("a", "", "docs");

        async Task AssertOwnerAsync(string? owner, string parent, string name)
        {
            Assert.Equal(owner, await dike.BinderPartitions().OwnerOfPathAsync(parent, name));
            if (partitions == 1)
            {
                Assert.Equal(owner, await dike.Registrar("r").FindAsync(parent, name));
            }
        }
    }

    [Fact]
    public void KeyThatHasSetNoMember_HasNoValue()
    {
        var rule = new UniqueRule("Room", "exact _floor:Int32 _wing:Guid _name:String");

        Assert.Null(rule.Wide.HashOf([0, Guid.Empty, ""]));
        Assert.NotNull(rule.Wide.HashOf([0, Guid.Empty, "0"]));
        Assert.NotNull(rule.Wide.HashOf([7, Guid.Empty, ""]));
        Assert.Null(rule.HashOf([7, Guid.Empty, ""]));
        Assert.Equal(rule.HashOf([0, Guid.AllBitsSet, "a"]), rule.Wide.HashOf([0, Guid.AllBitsSet, "a"]));
    }

    private Task<DikeTestCluster> StartAsync(int partitions)
    {
        DikeTestClusterOptions options = new DikeTestClusterOptions { Nodes = 1 }.Configure(node => node.Cluster.MaxFeatureLevel = _level);
        return DikeTestCluster.StartAsync(
            partitions == 1 ? options.AddRing<Binder>().AddRing<Registrar>() : options.AddRing<Binder>(ring => ring.Partitions = partitions));
    }
}

[StateMachine, DikeUnique("Path", nameof(_parent), nameof(_name))]
internal sealed partial class Binder
{
    private string? _parent = "";
    private string _name = "";

    [Command]
    public void Move(string? parent, string name) => (_parent, _name) = (parent, name);
}

[StateMachine]
internal sealed partial class Registrar
{
    [Procedure]
    private static string? Find(string parent, string name, ProcedureContext call) => call.BinderPartitions().OwnerOfPath(parent, name);
}
