using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Node.Shards;
using Dike.Node.Tests.Running;
using Dike.Paxos;
using Dike.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Acceptor = Dike.Node.Network.Acceptor;

namespace Dike.Node.Tests.Network;

public sealed class AcceptorTests
{
    [Fact]
    public async Task EndsWithinAsync_TimeoutMeetsAnEndedTask_DoesNotThrow()
    {
        Assert.True(await Acceptor.EndsWithinAsync(Task.FromException(new TimeoutException()), TimeSpan.Zero, TimeProvider.System));
        Assert.False(await Acceptor.EndsWithinAsync(new TaskCompletionSource().Task, TimeSpan.Zero, TimeProvider.System));
    }

    /// <summary>A restarted member is noted before it is let in. Where that finds no space it stays out, for now; the node goes on.</summary>
    [Fact]
    public void Open_DiskIsFull_RefusesTheLinkUntilThereIsSpace()
    {
        using var place = new TemporaryDirectory();
        var disk = new FullDisk();
        using DataDirectory directory = DataDirectory.Open(place.Path, disk);
        var cluster = new ClusterMembership(Guid.NewGuid(), "c", [new("a", 1, new ReplicaId(1)), new("b", 2, new ReplicaId(2)), new("d", 3, new ReplicaId(3))]);
        var self = new NodeIdentity("a", 1, 1);
        var local = new LocalNode(self, "c", [], 1 << 20, () => cluster) { Roster = new Roster(directory, cluster, self) };
        var boots = new PeerBoots(directory);
        var acceptor = new Acceptor(local, boots, new ShardQueue(16), null!, NullLogger.Instance, error => Assert.Fail(error.Message))
        {
            Gate = new(new DikeNodeOptions(), NullLogger.Instance),
        };
        string? Refusal(ulong incarnation, ulong boot) =>
            acceptor.Open("b", incarnation, () => boots.Refuse("b", incarnation, boot, boot, boots.Moment, []), _ => { }, out RosterLink? link) is { } refusal ? refusal : Close(link!);
        string? Close(RosterLink link)
        {
            local.Roster.Close(link);
            return null;
        }

        Assert.Null(Refusal(2, boot: 1));
        disk.IsFull = true;

        Assert.Null(Refusal(2, boot: 1));
        Assert.Contains("no space for the document", Refusal(2, boot: 2), StringComparison.Ordinal);
        Assert.Contains("no space for the document", Refusal(9, boot: 1), StringComparison.Ordinal);

        disk.IsFull = false;
        Assert.Null(Refusal(2, boot: 2));
        Assert.Null(Refusal(9, boot: 1));
    }
}
