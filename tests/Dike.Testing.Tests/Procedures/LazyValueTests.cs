using Dike.Node;
using Dike.Wire;

namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Lazy sequences that use the context while they are serialized.</summary>
public sealed class LazyValueTests
{
    private const int OldLevel = FeatureLevels.NestedWrites - 1;

    [Theory]
    [InlineData(FeatureLevels.NestedWrites, "500:30+30")]
    [InlineData(OldLevel, "2:30+30")]
    public Task LazyArgument_LeavesTheOthers_ExceptInOldLogs(int level, string stored) => Bank.RunAsync(
        async bank =>
        {
            await bank.Dike.Teller("t").BillAsync(["x", "y"]);

            Assert.Equal(stored, await bank.ReadAsync("journal bill"));
            Assert.Equal(10 + 500 + 30 + 30, await bank.Dike.Teller("t").RequoteAsync(["x", "y"]));
        },
        configure: node => node.Cluster.MaxFeatureLevel = level);

    [Fact]
    public Task LazyArgument_WhoseCallsHaveArguments_IsPassed() => Bank.RunAsync(async bank =>
    {
        await bank.Dike.Teller("t").BillQuotesAsync(["x", "y"]);

        Assert.Equal("500:2+2", await bank.ReadAsync("journal bill"));
    });

    [Fact]
    public Task LazyArgument_WhoseCallsHaveArguments_StillFailsInOldLogs() => Bank.RunAsync(
        async bank =>
        {
            var failure = await Assert.ThrowsAsync<CommandFailedException>(() => bank.Dike.Teller("t").BillQuotesAsync(["x", "y"]));

            Assert.Contains("disagree about the method's parameters", failure.Message, StringComparison.Ordinal);
        },
        configure: node => node.Cluster.MaxFeatureLevel = OldLevel);

    [Fact]
    public Task LazyArgument_OfAMessage_CanSendAndSchedule() => Bank.RunAsync(async bank =>
    {
        await bank.Dike.Journal("j").SpreadAsync(500, [1, 2]);
        await bank.PauseAsync(TimeSpan.FromSeconds(1));

        Assert.Equal("500:1+2 1: 2: 1: 2:", await bank.ReadAsync("journal all", "journal sent", "journal j"));
    });

    [Theory]
    [InlineData(FeatureLevels.NestedWrites, 500)]
    [InlineData(OldLevel, 7)]
    public Task LazyAnswer_OfATicket_CanAnswerAnother_ExceptInOldLogs(int level, int cents) => Bank.RunAsync(
        async bank =>
        {
            Task<(int Cents, IEnumerable<int> Lines)> first = bank.Dike.Lobby("l").JoinAsync();
            await bank.PauseAsync(TimeSpan.FromSeconds(1));
            Task<(int Cents, IEnumerable<int> Lines)> second = bank.Dike.Lobby("l").JoinAsync();
            await bank.PauseAsync(TimeSpan.FromSeconds(1));

            await bank.Dike.Lobby("l").AnswerAsync([7]);

            Assert.Equal((cents, 7, 7), ((await first).Cents, (await first).Lines.Single(), (await second).Cents));
        },
        configure: node => AddLobby(node, level));

    private static void AddLobby(DikeNodeOptions node, int level)
    {
        node.Cluster.MaxFeatureLevel = level;
        node.StateMachines.AddRing<Lobby>(ring => ring.Partitions = 1);
    }
}
