using Dike.Testing.Tests.Procedures;

namespace Dike.Testing.Tests.Rings;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>A replica that differs names the cause, also after a snapshot has cut its log.</summary>
public sealed class DivergenceTraceTests
{
    private const string Slot = @"something else is in slot \d+: ";

    [Theory]
    [InlineData("result", "snapshot", Slot + "Compass.Tell on key 'a'")]
    [InlineData("result", "commands", Slot + "Compass.Tell on key 'a'")]
    [InlineData("timer", "snapshot", Slot + "Compass.Tell on key 'a'")]
    [InlineData("procedure", "snapshot", Slot + "Compass.Steer on key 'a'")]
    [InlineData("procedure", "check", Slot + "Compass.Steer on key 'a'")]
    [InlineData("state", "snapshot", "The state of Compass differs, in ring 'Compass'. Its last calls: Compass.Keep on key 'a'")]
    [InlineData("state", "check", "The state of Compass differs, in ring 'Compass'. Its last calls: Compass.Keep on key 'a'")]
    public Task HaltedReplica_NamesTheClassTheMethodAndTheKey(string way, string finder, string expected) => RunAsync(async bank =>
    {
        await AddAsync(bank, 1_100);
        await bank.PauseAsync(TimeSpan.FromSeconds(1));
        await bank.Cluster.Nodes[0].StopAsync();
        await bank.Cluster.StartAsync([bank.Cluster.Nodes[0]]);
        await bank.Dike.Compass("b").SetAsync(1);
        await bank.PauseAsync(TimeSpan.FromSeconds(1));

        await DivergeAsync(bank.Dike.Compass("a"), way, needle: $"{way} {finder}");
        await AddAsync(bank, finder == "commands" ? 1_500 : 5);
        await bank.PauseAsync(TimeSpan.FromMilliseconds(100));
        await Task.WhenAny(
            finder == "check" ? bank.Dike.Admin.Cluster.CheckAsync() : Task.WhenAll(bank.Cluster.Nodes.Select(node => node.SnapshotAsync())),
            bank.PauseAsync(TimeSpan.FromSeconds(1)));
        await bank.PauseAsync(TimeSpan.FromSeconds(1));

        Assert.Matches(expected, HaltOf(bank));
    });

    [Fact]
    public Task Replica_ThatDiffersOnlyInItsReplay_NamesTheCommand() => RunAsync(async bank =>
    {
        const string Needle = "replay";
        Needles.Delay(Needle);
        await bank.Dike.Compass("a").TellAsync(Needle);
        await AddAsync(bank, 1_100);
        await bank.PauseAsync(TimeSpan.FromMilliseconds(100));

        await bank.Cluster.Nodes[0].StartAsync();
        await bank.PauseAsync(TimeSpan.FromSeconds(3));

        Assert.Matches(Slot + "Compass.Tell on key 'a'", HaltOf(bank));
    });

    [Fact]
    public Task Check_DoesNotWaitForTheIndexesOfAReplicaThatItHalts() => RunAsync(async bank =>
    {
        await bank.Dike.Compass("a").KeepAsync("indexes");
        TimeSpan start = bank.Cluster.Loop.Elapsed;

        IReadOnlyList<PartitionCheck> checks = await bank.Dike.Admin.Cluster.CheckAsync();

        Assert.True(checks.Single(check => check.Ring == nameof(Compass)).Differs);
        Assert.All(checks, check => Assert.Empty(check.IndexProblems));
        Assert.InRange(bank.Cluster.Loop.Elapsed - start, TimeSpan.Zero, TimeSpan.FromSeconds(5));
    });

    private static Task RunAsync(Func<Bank, Task> script) => Bank.RunAsync(
        script,
        configure: node =>
        {
            node.StateMachines.AddRing<Compass>(ring => ring.Partitions = 1);
            node.Rehearse = false;
        },
        mayHalt: true);

    private static string HaltOf(Bank bank) =>
        Assert.Single(bank.Cluster.Nodes.SelectMany(node => node.Shard!.Groups.All), host => host.IsHalted).HaltedBy!.Message;

    private static Task<long[]> AddAsync(Bank bank, int times) =>
        Task.WhenAll(Enumerable.Range(0, times).Select(_ => bank.Dike.Pouch("a").AddAsync(1)));

    private static Task DivergeAsync(ICompass compass, string way, string needle) => way switch
    {
        "result" => compass.TellAsync(needle),
        "timer" => compass.TellLaterAsync(needle),
        "procedure" => compass.SteerAsync(needle),
        _ => compass.KeepAsync(needle),
    };
}
