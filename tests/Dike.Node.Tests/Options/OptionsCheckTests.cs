using Dike.Node.Tests.Groups;

namespace Dike.Node.Tests.Options;

/// <summary>Wrong options: each message names the path and the value.</summary>
public sealed class OptionsCheckTests
{
    [Fact]
    public void Invalid_Defaults_OnlyTheDataDirectoryIsMissing() =>
        Assert.StartsWith("Dike:Node:DataDirectory", OptionsCheck.Invalid(new DikeNodeOptions { Node = { Name = "a" } }), StringComparison.Ordinal);

    [Fact]
    public void Invalid_AllGiven_Null() => Assert.Null(OptionsCheck.Invalid(Good()));

    [Theory]
    [InlineData(33)]
    public void Invalid_MoreSeedsThanAClusterHasNodes_NamesTheLimit(int count)
    {
        DikeNodeOptions options = Good();
        for (int index = 0; index < count; index++)
        {
            options.Cluster.Seeds.Add($"host-{index}:7400");
        }

        string? reason = OptionsCheck.Invalid(options);

        Assert.Contains($"{count} nodes", reason, StringComparison.Ordinal);
        Assert.Contains("at most 32", reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Invalid_SeedTwice_NamesIt()
    {
        DikeNodeOptions options = Good();
        options.Cluster.Seeds.Add("a:1");
        options.Cluster.Seeds.Add("b:1");
        options.Cluster.Seeds.Add("a:1");

        Assert.Contains("Dike:Cluster:Seeds:2", OptionsCheck.Invalid(options), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("7400")]
    [InlineData("host:")]
    [InlineData("host:0")]
    [InlineData("host:70000")]
    [InlineData(":7400")]
    [InlineData("::1:7400")]
    [InlineData("[dike-0]:7400")]
    public void Invalid_SeedIsNoAddress_NamesIt(string seed)
    {
        DikeNodeOptions options = Good();
        options.Cluster.Seeds.Add(seed);

        Assert.Contains($"'{seed}'", OptionsCheck.Invalid(options), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dike-0.dike:7400")]
    [InlineData("127.0.0.1:7400")]
    [InlineData("[::1]:7400")]
    public void Invalid_AddressThatCanBeDialled_Null(string address)
    {
        DikeNodeOptions options = Good();
        options.Cluster.Seeds.Add(address);
        options.Node.Advertise = address;

        Assert.Null(OptionsCheck.Invalid(options));
    }

    [Theory]
    [InlineData("", "Dike:Node:Name")]
    [InlineData("a b", "Dike:Node:Name")]
    public void Invalid_NodeName_NamesPathAndValue(string name, string path)
    {
        DikeNodeOptions options = Good();
        options.Node.Name = name;

        string? reason = OptionsCheck.Invalid(options);

        Assert.StartsWith(path, reason, StringComparison.Ordinal);
        Assert.Contains($"'{name}'", reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Invalid_ElectionTimeoutTooNearTheHeartbeat_NamesTheRange()
    {
        DikeNodeOptions options = Good();
        options.ElectionTimeout = TimeSpan.FromMilliseconds(100);

        Assert.Contains("00:00:00.2000000", OptionsCheck.Invalid(options), StringComparison.Ordinal);
    }

    /// <summary>Without a bound on drift a lease would promise what no clock keeps.</summary>
    [Fact]
    public void Invalid_LeaseOrItsDrift_NamesPathAndRange()
    {
        DikeNodeOptions options = Good();
        options.Lease = TimeSpan.Zero;
        Assert.Null(OptionsCheck.Invalid(options));

        options.LeaseDriftPercent = 0;
        Assert.StartsWith("Dike:LeaseDriftPercent is 0: give 1 to 100", OptionsCheck.Invalid(options), StringComparison.Ordinal);
        options.Lease = TimeSpan.FromMilliseconds(-1);
        Assert.StartsWith("Dike:Lease is -00:00:00.0010000", OptionsCheck.Invalid(options), StringComparison.Ordinal);
    }

    [Fact]
    public void Invalid_CollectionPause_NamesPathAndRange()
    {
        DikeNodeOptions options = Good();
        Assert.Equal(TimeSpan.Zero, options.CollectionPause);
        Assert.Null(OptionsCheck.Invalid(options));

        options.CollectionPause = TimeSpan.FromSeconds(2);
        Assert.Equal("Dike:CollectionPause is 00:00:02: give 00:00:00 to 00:00:01.", OptionsCheck.Invalid(options));
    }

    [Fact]
    public void Invalid_MoreTimersThanAGroupCanKeep_NamesPathAndRange()
    {
        DikeNodeOptions options = Good();
        options.Limits.MaxTimers = 0;
        Assert.Null(OptionsCheck.Invalid(options));

        options.Limits.MaxTimers = 20_000_000;
        Assert.Equal("Dike:Limits:MaxTimers is 20000000: give 0 to 16777216.", OptionsCheck.Invalid(options));
    }

    [Fact]
    public void Invalid_DurabilityThatDoesNotExist_NamesPathAndChoices()
    {
        DikeNodeOptions options = Good();
        options.StateMachines.Add<Ledger>(ledger => ledger.Durability = (Durability)7);

        Assert.Equal("Dike:StateMachines:Ledger:Durability is 7: give Synced, Buffered, Memory.", OptionsCheck.Invalid(options));
    }

    [Theory]
    [InlineData((1 << 20) - 1)]
    [InlineData((1 << 30) + 1)]
    public void Invalid_BudgetOfTheNode_NamesPathAndRange(int bytes)
    {
        DikeNodeOptions options = Good();
        options.Limits.MaxNodeInFlightBytes = bytes;

        Assert.Equal($"Dike:Limits:MaxNodeInFlightBytes is {bytes}: give 1048576 to 1073741824.", OptionsCheck.Invalid(options));
    }

    [Theory]
    [InlineData((1 << 20) - 1)]
    [InlineData((1 << 30) + 1)]
    public void Invalid_BudgetOfAConnection_NamesPathAndRange(int bytes)
    {
        DikeNodeOptions options = Good();
        options.Limits.MaxConnectionInFlightBytes = bytes;

        Assert.Equal($"Dike:Limits:MaxConnectionInFlightBytes is {bytes}: give 1048576 to 1073741824.", OptionsCheck.Invalid(options));
    }

    [Fact]
    public void Validate_Wrong_ThrowsAsConfiguration()
    {
        DikeNodeOptions options = Good();
        options.Limits.MaxCommandBytes = int.MaxValue;

        var error = Assert.Throws<DikeConfigurationException>(() => OptionsCheck.Validate(options));

        Assert.Equal(Outcome.NotApplied, error.Outcome);
        Assert.Contains("Dike:Limits:MaxCommandBytes", error.Message, StringComparison.Ordinal);
    }

    private static DikeNodeOptions Good() => new() { Node = { Name = "a", DataDirectory = "/data" } };
}
