using Dike.Wire;

namespace Dike.Node.Tests.Running;

/// <summary>Builds with different contracts meet: as members, and as caller and node.</summary>
public sealed class UpgradeTests
{
    private readonly Action<StateMachineCollection>[] _builds = [.. Enumerable.Repeat<Action<StateMachineCollection>>(machines => machines.Add<OldPurse>(), 3)];

    [SlowFact]
    public async Task Upgrade_NodeByNode_OldCallsGoOnAndNewOnesWaitForTheLastNode()
    {
        await using TestCluster cluster = await StartAsync(maxLevel: FeatureLevels.Records);
        int first = await cluster.LeaderOfAsync("Purse", 0);
        long sum = 0;
        foreach (int node in Enumerable.Range(first, 3).Select(node => node % 3))
        {
            await AssertNotYetAsync(cluster.Client.NewPurse("k"));
            await cluster.StopNodeAsync(node);

            // The last one is away and cannot lead, so it is a leader of the new build that refuses.
            await AssertNotYetAsync(cluster.Client.NewPurse("k"));
            _builds[node] = machines => machines.Add<NewPurse>();
            await cluster.StartAllAsync();
            Assert.Equal(sum += 1, await cluster.Client.OldPurse("k").AddAsync(1));
            Assert.Equal(sum += 2, await cluster.Client.NewPurse("k").AddAsync(2));
            IReadOnlyList<ReplicaCheck> replicas = await cluster.CompareUntilAsync("Purse", 0, all => all.All(one => one.IsCompared), "all replicas");
            Assert.Single(replicas.Select(replica => replica.StateHash).Distinct());
        }

        Assert.Equal(sum + 7, await cluster.Client.NewPurse("k").AddAsync(10, fee: 3));
        Assert.Equal(sum + 10, await cluster.Client.NewPurse("k").RefundAsync());
    }

    [SlowFact]
    public async Task Incompatible_CallAndNode_AreRefusedNamingBothSides()
    {
        await using TestCluster cluster = await StartAsync(maxLevel: FeatureLevels.Records);
        ContractMismatchException refused = await Assert.ThrowsAsync<ContractMismatchException>(() => cluster.Client.BrokenPurse("k").AddAsync(1.5));
        Assert.Equal(Outcome.NotApplied, refused.Outcome);
        Assert.Matches("node 'node-.' cannot read these arguments: The parameter n of Add changes from double to long", refused.Message);
        Assert.Equal(0, await cluster.Client.BrokenPurse("k").ReadAsync());

        await cluster.StopNodeAsync(2);
        _builds[2] = machines => machines.Add<BrokenPurse>(purse => purse.AcceptedContract = IBrokenPurse.ContractHash);
        await cluster.StartNodeAsync(2);

        const string Words = "from node 'node-0' to node 'node-2', parameter n of Add changes from Int64 to Double";
        await Eventually.TrueAsync(() => cluster.Logs[0].Lines.Any(line => line.Text.Contains(Words, StringComparison.Ordinal)), "the refusal");
        Assert.Equal(1, await cluster.Client.OldPurse("k").AddAsync(1));

        await Eventually.TrueAsync(() => cluster.Nodes[2]!.Isolation is not null, "that the third node knows");
        Assert.Null(cluster.Nodes[0]!.Isolation);
    }

    [SlowFact]
    public async Task Incompatible_OnAllNodesAtOnce_NoneStartsAndNothingIsLost()
    {
        await using TestCluster cluster = await StartAsync(maxLevel: FeatureLevels.Records);
        Assert.Equal(7, await cluster.Client.OldPurse("k").AddAsync(7));
        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.StopNodeAsync));

        Array.Fill(_builds, machines => machines.Add<BrokenPurse>());
        for (int node = 0; node < 3; node++)
        {
            DikeConfigurationException refused = await Assert.ThrowsAsync<DikeConfigurationException>(() => cluster.StartNodeAsync(node));
            Assert.Contains("parameter n of Add changes from Int64 to Double", refused.Message, StringComparison.Ordinal);
        }

        Array.Fill(_builds, machines => machines.Add<OldPurse>());
        await cluster.StartAllAsync();
        Assert.Equal(7, await cluster.Client.OldPurse("k").ReadAsync());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task StateRetyped_OnALoneNode_IsRefusedOnlyIfThatMachineHasASnapshot(bool hasSnapshot)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, (node, options) =>
        {
            _builds[node](options.StateMachines);
            options.SnapshotEverySlots = 16;
            options.LogAt(FeatureLevels.Records);
        });
        await cluster.Client.Admin.CreateRingAsync("Purse", 1, 1);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1);
        await cluster.Client.OldPurse("k").AddAsync(7);
        for (int add = 0; add < 16; add++)
        {
            await (hasSnapshot ? cluster.Client.OldPurse("k").AddAsync(0) : cluster.Client.Tally("k").AddAsync(0));
        }

        await Eventually.GetAsync(
            () => cluster.Client.Admin.GetStatusAsync(TestContext.Current.CancellationToken), nodes => nodes[0].Groups.Any(group => group.Snapshot > 0), "a snapshot");
        await cluster.StopNodeAsync(0);
        _builds[0] = machines => machines.Add<FloatingPurse>();

        if (hasSnapshot)
        {
            DikeConfigurationException refused = await Assert.ThrowsAsync<DikeConfigurationException>(cluster.StartAllAsync);
            Assert.Contains("state member _sum changes from Int64 to Double", refused.Message, StringComparison.Ordinal);
            _builds[0] = machines => machines.Add<OldPurse>();
        }

        await cluster.StartAllAsync();
        Assert.Equal(7, await cluster.Client.OldPurse("k").ReadAsync());
    }

    /// <summary>The newer node leads some of the groups, and has never heard of the third.</summary>
    [SlowFact]
    public async Task FirstCommands_OneMemberIsAwayAndOneIsOlder_RunUnderTheOlderVersion()
    {
        await using TestCluster cluster = await StartAsync(partitions: 6);
        await cluster.CompareUntilAsync("Purse", 5, all => all.All(one => one.IsCompared), "all replicas");
        await cluster.StopNodeAsync(2);
        await cluster.StopNodeAsync(0);
        await cluster.StopNodeAsync(1);
        _builds[0] = Purses.AddSecond;
        await cluster.StartNodeAsync(0);
        await cluster.StartNodeAsync(1);
        await cluster.Client.OldPurse("k").ReadAsync();

        long[] sums = await Task.WhenAll(Enumerable.Range(0, 60).Select(key => cluster.Client.OldPurse($"k{key}").AddAsync(1)));

        Assert.All(sums, sum => Assert.Equal(1, sum));
    }

    [SlowFact]
    public async Task FirstCommand_TheOlderMemberHasJustLeft_RunsUnderItsVersion()
    {
        _builds[0] = _builds[1] = Purses.AddSecond;
        await using TestCluster cluster = await StartAsync();
        await cluster.CompareUntilAsync("Purse", 0, all => all.All(one => one.IsCompared), "all replicas");
        await cluster.StopNodeAsync(2);
        await cluster.CompareUntilAsync("Purse", 0, all => all.Count(one => one.IsCompared) == 2, "two replicas");

        Assert.Equal(1, await cluster.Client.OldPurse("k").AddAsync(1));
    }

    [SlowFact]
    public async Task Version_OfAllMembersButOneThatWasNeverHeardOf_IsNotRaised()
    {
        await using TestCluster cluster = await StartAsync();
        Assert.Equal(1, await cluster.Client.OldPurse("k").AddAsync(1));
        await cluster.StopNodeAsync(2);
        await cluster.StopNodeAsync(0);
        await cluster.StopNodeAsync(1);
        _builds[0] = _builds[1] = Purses.AddSecond;
        await cluster.StartNodeAsync(0);
        await cluster.StartNodeAsync(1);
        await cluster.Client.OldPurse("k").ReadAsync();

        Assert.Equal(2, await cluster.Client.OldPurse("k").AddAsync(1));
        Assert.Equal(3, await cluster.Client.OldPurse("k").AddAsync(1));
    }

    [SlowFact]
    public async Task MinVersion_OfAQuietGroup_CanBeRaisedOnceTheStatusHasNoOlderOne()
    {
        await using TestCluster cluster = await StartAsync();
        Assert.Equal(1, await cluster.Client.OldPurse("k").AddAsync(1));
        await VersionsAreAsync(1);
        await RollAsync(Purses.AddSecond);

        await VersionsAreAsync(2);
        await RollAsync(machines => machines.Add<HastyPurse>());

        await VersionsAreAsync(2);
        Assert.Equal(1, await cluster.Client.OldPurse("k").ReadAsync());

        async Task RollAsync(Action<StateMachineCollection> build)
        {
            foreach (int node in Enumerable.Range(0, 3))
            {
                await cluster.StopNodeAsync(node);
                _builds[node] = build;
                await cluster.StartAllAsync();
            }
        }

        Task VersionsAreAsync(int version) => Eventually.GetAsync(
            async () => (await cluster.Client.Admin.GetStatusAsync(TestContext.Current.CancellationToken)).SelectMany(node => node.Groups).Where(group => group.Ring == "Purse").ToList(),
            replicas => replicas.Count(replica => replica.Problem is null && (replica.Version, replica.OldestVersion) == (version, version)) == 3,
            $"version {version} alone");
    }

    [SlowFact]
    public async Task MinVersion_AboveAKilledLog_StallsEvenIfReplayIsAccepted_SoThePreviousBuildReturns()
    {
        await using TestCluster cluster = await StartAsync();
        Assert.Equal(1, await cluster.Client.OldPurse("k").AddAsync(1));
        await cluster.CompareUntilAsync("Purse", 0, all => all.All(one => one.IsCompared), "all replicas");

        await ReplaceAsync(machines => machines.Add<HastyPurse>().AcceptsAnyReplay = true);
        await Eventually.TrueAsync(() => Enumerable.Range(0, 3).All(node => cluster.Logs[node].Count(2413) > 0), "the stall");

        await ReplaceAsync(machines => machines.Add<OldPurse>());
        Assert.Equal(2, await cluster.Client.OldPurse("k").AddAsync(1));

        async Task ReplaceAsync(Action<StateMachineCollection> build)
        {
            await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.AbortNodeAsync));
            Array.Fill(_builds, build);
            await cluster.StartAllAsync();
        }
    }

    [SlowFact]
    public async Task Client_OfAMachineWithAFault_IsRefused()
    {
        await using TestCluster cluster = await StartAsync();
        var faulty = new ClientContract<object>(new MachineContract("Purse", default, 1, 1, "", "0") { Fault = "it would lose something" }, channel => channel);

        Assert.EndsWith("cannot be used: it would lose something.", Assert.Throws<DikeConfigurationException>(() => cluster.Client.Get(faulty, "k")).Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<DikeConfigurationException>(() => cluster.Client.TransactAsync(transaction => transaction.Get(faulty, "k"), cancellationToken: TestContext.Current.CancellationToken));
    }

    private static async Task AssertNotYetAsync(INewPurse purse)
    {
        // A call that meets the end of a connection may say no more than that its outcome is unknown.
        await purse.ReadAsync();
        Assert.Equal(Outcome.NotApplied, (await Assert.ThrowsAsync<ContractMismatchException>(() => purse.RefundAsync())).Outcome);
        Assert.Equal(Outcome.NotApplied, (await Assert.ThrowsAsync<ContractMismatchException>(() => purse.AddAsync(10, fee: 3))).Outcome);
    }

    private async Task<TestCluster> StartAsync(int partitions = 1, int? maxLevel = null)
    {
        TestCluster cluster = await TestCluster.StartAsync(3, (node, options) =>
        {
            _builds[node](options.StateMachines);
            options.LogAt(maxLevel);
        });
        await cluster.Client.Admin.CreateRingAsync("Purse", partitions, 3);
        return cluster;
    }
}
