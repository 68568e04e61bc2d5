using Dike.Cli.Dev;

namespace Dike.Cli.Tests.Commands;

public sealed class DeployProgressTests
{
    private readonly DeployProgress _progress = new(TimeSpan.FromSeconds(60));

    [Fact]
    public void ReplicaThatCatchesUp_IsProgress_UntilItHasWhatWasDecidedAtFirst() =>
        Assert.Equal(661, FirstStuckSecond(second => [Node(Replica(1) with { Decided = 600 + second, Applied = second })], coreShare: 1));

    [Fact]
    public void PartitionsThatSwitchOneByOne_AreProgress()
    {
        GroupStatus At(int second, int group) => Replica(group) with { Deploy = second < 50 * group ? DeployState.Standby : DeployState.None };

        Assert.Equal(561, FirstStuckSecond(second => [Node([.. Enumerable.Range(1, 10).Select(group => At(second, group))])], coreShare: 0));
    }

    [Fact]
    public void ReplicaThatFlaps_IsNoProgress() =>
        Assert.Equal(62, FirstStuckSecond(second => [Node(Replica(1) with { Problem = second % 2 == 0 ? null : $"{second}" })], coreShare: 0));

    [Theory]
    [InlineData(0.03, 61)]
    [InlineData(0.5, null)]
    public void NodeThatDoesNotAnswer_IsWaitedFor_WhileItKeepsACoreBusy(double coreShare, int? stuckAt) =>
        Assert.Equal(stuckAt, FirstStuckSecond(_ => [], coreShare));

    [Fact]
    public void LongSwitch_IsWaitedFor_WhileItKeepsACoreBusy()
    {
        Assert.Null(FirstStuckSecond(_ => [Node(Replica(1) with { Deploy = DeployState.Switching })], coreShare: 1));
        Assert.Equal("dike-0", _progress.BusyNode);
    }

    private static GroupStatus Replica(int group) => new(group, "Till", group, "Synced", default, "dike-0", 1, 1, 0, null);

    private static NodeStatus Node(params GroupStatus[] replicas) => new("dike-0", "") { Groups = [.. replicas] };

    private int? FirstStuckSecond(Func<int, NodeStatus[]> statuses, double coreShare)
    {
        for (int second = 0; second < 3600; second++)
        {
            var now = TimeSpan.FromSeconds(second);
            if (_progress.IsStuck(now, statuses(second), [new NodeProcess("dike-0", now * coreShare, HasStarted: true)]))
            {
                return second;
            }
        }

        return null;
    }
}
