using Dike.Node.Shards;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

public sealed class TurnPaceTests
{
    [Theory]
    [InlineData(1, false, 0, false)]
    [InlineData(20, false, 0, true)]
    [InlineData(20, true, 0, false)]
    [InlineData(20, false, 12, false)]
    public void Yields_OnlyWhileManyCommandsArriveTogether(int callers, bool isQuery, int idleTicks, bool yields)
    {
        bool hasYielded = false;
        var pace = new TurnPace(TimeProvider.System, () => hasYielded = true);
        var call = new Call(1, 1, "Counter", 1, isQuery, Consistency.Linearizable, default, 0, 1, 1, "key", default);
        for (int turn = 0; turn < 100; turn++)
        {
            pace.OnTurn([.. Enumerable.Repeat(new CallReceived(default, call), callers)], isTick: false);
        }

        for (int tick = 0; tick < idleTicks; tick++)
        {
            pace.OnTurn([], isTick: true);
        }

        pace.AwaitMore();

        Assert.Equal(yields, hasYielded);
    }
}
