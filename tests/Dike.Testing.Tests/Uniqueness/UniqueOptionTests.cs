namespace Dike.Testing.Tests.Uniqueness;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class UniqueOptionTests
{
    [Fact]
    public async Task CountEmpty_MakesOneValueOfNullAndEmpty_OnlyInItsMember()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = 1 }.AddRing<Cabinet>());
        IDikeClient dike = cluster.Client;
        await dike.Cabinet("root").MoveAsync(null, "docs");
        await dike.Cabinet("child").MoveAsync(Guid.AllBitsSet, "docs");
        await dike.Cabinet("nameless").MoveAsync(null, "");
        await dike.Cabinet("nameless too").MoveAsync(null, "");

        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Cabinet("rival").MoveAsync(Guid.Empty, "docs"));

        Assert.Equal("Path", refusal.UniqueName);
        Assert.Contains("in _parent and _name.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("root", await dike.CabinetPartitions().OwnerOfPathAsync(null, "docs"));
    }

    [Fact]
    public async Task IgnoreCaseOf_KeepsTheCaseOfOtherMembers_AndNormalizeJoinsAccents()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = 1 }.AddRing<Cabinet>());
        IDikeClient dike = cluster.Client;
        await dike.Cabinet("one").LendAsync("x7Qa", "Ren\u00e9e");
        await dike.Cabinet("other").LendAsync("x7qA", "Ren\u00e9e");

        await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Cabinet("rival").LendAsync("x7Qa", "RENE\u0301E"));

        Assert.Equal("other", await dike.CabinetPartitions().OwnerOfUserAsync("x7qA", "ren\u00e9e"));
    }

    [Fact]
    public void EachOption_MakesAnotherRule() =>
        Assert.Distinct(((string[])["", "~", "?", "~?"]).Select(marks => new UniqueRule("Name", $"exact _name{marks}:String").Id));
}

[StateMachine]
[DikeUnique("Path", nameof(_parent), nameof(_name), CountEmpty = [nameof(_parent)])]
[DikeUnique("User", nameof(_tenant), nameof(_user), IgnoreCaseOf = [nameof(_user)])]
public sealed partial class Cabinet
{
    private Guid? _parent;
    private string _name = "";
    private string _tenant = "";
    private string _user = "";

    [Command]
    public void Move(Guid? parent, string name) => (_parent, _name) = (parent, name);

    [Command]
    public void Lend(string tenant, string user) => (_tenant, _user) = (tenant, user.Trim().Normalize());
}
