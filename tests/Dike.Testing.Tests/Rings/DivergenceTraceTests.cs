using Dike.Testing.Tests.Procedures;

namespace Dike.Testing.Tests.Rings;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>A replica that differs names the cause, also after a snapshot has cut its log.</summary>
public sealed class DivergenceTraceTests
{
    [Theory]
    [InlineData("result", false, @"something else is in slot \d+: Compass.Tell on key 'a'")]
    [InlineData("result", true, @"something else is in slot \d+: Compass.Tell on key 'a'")]
    [InlineData("timer", false, @"something else is in slot \d+: Compass.Tell on key 'a'")]
    [InlineData("procedure", false, @"something else is in slot \d+: Compass.Steer on key 'a'")]
    [InlineData("state", false, "The state of Compass differs, in ring 'Compass'. Its last calls: Compass.Keep on key 'a'")]
    public Task HaltedReplica_NamesTheClassTheMethodAndTheKey(string way, bool isBusy, string expected) => Bank.RunAsync(
        async bank =>
        {
            ICompass compass = bank.Dike.Compass("a");
            string needle = $"{way} {isBusy}";
            await bank.Dike.Compass("b").SetAsync(1);
            await (way switch
            {
                "result" => compass.TellAsync(needle),
                "timer" => compass.TellLaterAsync(needle),
                "procedure" => compass.SteerAsync(needle),
                _ => compass.KeepAsync(needle),
            });
            await Task.WhenAll(Enumerable.Range(0, isBusy ? 1_500 : 5).Select(_ => bank.Dike.Pouch("a").AddAsync(1)));
            await bank.PauseAsync(TimeSpan.FromMilliseconds(100));
            await Task.WhenAny(Task.WhenAll(bank.Cluster.Nodes.Select(node => node.SnapshotAsync())), bank.PauseAsync(TimeSpan.FromSeconds(1)));
            await bank.PauseAsync(TimeSpan.FromSeconds(1));

            Exception halt = Assert.Single(bank.Cluster.Nodes.SelectMany(node => node.Shard!.Groups.All), host => host.IsHalted).HaltedBy!;
            Assert.Matches(expected, halt.Message);
        },
        configure: node =>
        {
            node.StateMachines.AddRing<Compass>();
            node.Rehearse = false;
        },
        mayHalt: true);
}
