using Dike.Node.Groups.Divergence;
using Dike.Node.Shards;
using Dike.Node.Tests.Running;
using Dike.Paxos;

namespace Dike.Node.Tests.Shards;

/// <summary>What an operator reads of a group's turn.</summary>
public sealed class OutputRunnerTests
{
    [Theory]
    [InlineData(true, 2403)]
    [InlineData(false, 2414)]
    public void Run_MemberDiffers_IsNamedAndAccusedOnlyIfOutvoted(bool isOutvoted, int eventId)
    {
        using var log = new RecordingLoggers();
        GroupHost host = PeerBriefingTests.Host(incarnationOfB: 22);
        host.Outputs.Differences.Add(new Difference(new ReplicaId(2), "The evidence.", isOutvoted));

        new OutputRunner(PlainSetup.Of(new SyncingStore()) with { Logger = log.CreateLogger("") }).Run(host);

        LogLine line = Assert.Single(log.Lines);
        Assert.Equal(eventId, line.EventId);
        Assert.Contains("replica 2 of group 1, on node b,", line.Text, StringComparison.Ordinal);
    }
}
