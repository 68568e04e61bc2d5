using Dike.Node.Directory;
using Dike.Node.Liveness;
using Dike.Node.Network;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Node.Tests.Network;

/// <summary>What a node makes of its peers' feature levels. Node "b" runs release 0.6.</summary>
public sealed class FeatureFloorTests
{
    private readonly FeatureGate _gate = new();

    public FeatureFloorTests() => Peers.Opened("b", link: 1, FeatureLevels.Floor);

    private EarlierPeers Peers => _gate.Earlier;

    [Fact]
    public void HeldPeer_IsRefused_UntilItReturnsWithTheFloor()
    {
        Assert.False(Peers.Admits("b", 1, build: null));
        Assert.False(Peers.Admits("b", 1, Offer(7)));
        Assert.False(Peers.Admits("b", 1, build: null));
        Peers.Closed("b", 1);
        Assert.Matches("refuses node 'b', which allows only feature level 7.*MaxFeatureLevel", Assert.Single(Peers.Refusals(["a", "b"])));
        Assert.Empty(Peers.Refusals(["a"]));

        Peers.Opened("b", 2, FeatureLevels.Floor);

        Assert.True(Peers.Admits("b", 2, Offer(8)));
        Assert.True(Peers.Admits("b", 2, build: null));
        Assert.Empty(Peers.Refusals(["a", "b"]));
    }

    [Fact]
    public void Status_ShowsTheLevelOfAHeldPeer_UntilTheFloorIsLogged()
    {
        Peers.Admits("b", 1, Offer(7));
        Assert.Equal(7, _gate.Status.Active);
        Assert.StartsWith("Node 'b' holds it there.", _gate.Status.PendingReason, StringComparison.Ordinal);

        _gate.AtLeast(FeatureLevels.Floor);

        Assert.Equal(FeatureLevels.Floor, _gate.Status.Active);
    }

    [Fact]
    public void PeerThatDoesNotKnowTheLevelYet_IsAdmitted_OnceTheFloorIsLogged()
    {
        Assert.False(Peers.Admits("b", 1, Offer(7)));

        _gate.Applied(FeatureLevels.Floor);

        Assert.Empty(Peers.Refusals(["b"]));
        Assert.True(Peers.Admits("b", 1, Offer(7)));
    }

    [Fact]
    public void HeldPeer_ThatIsUpgraded_IsNoLongerNamed()
    {
        Peers.Admits("b", 1, Offer(3));

        Peers.Opened("b", 2, FeatureLevels.Newest);

        Assert.Empty(Peers.Refusals(["b"]));
    }

    [Fact]
    public void ReplacedLink_NeitherAdmitsNorDismissesItsSuccessor()
    {
        Peers.Admits("b", 1, Offer(8));
        Peers.Opened("b", 2, FeatureLevels.Floor);
        Assert.False(Peers.Admits("b", 1, Offer(8)));
        Assert.False(Peers.IsAdmitted("b"));

        Peers.Admits("b", 2, Offer(8));
        Peers.Closed("b", 1);

        Assert.True(Peers.IsAdmitted("b"));
    }

    [Theory]
    [InlineData(FeatureLevels.Floor, null, 1)]
    [InlineData(FeatureLevels.Floor, 7, 1)]
    [InlineData(FeatureLevels.Floor, 8, 4)]
    [InlineData(FeatureLevels.Newest, null, 4)]
    public void Link_CarriesTheLog_OnlyToAPeerThatAllowsTheFloor(int buildLevel, int? offer, int frames)
    {
        FrameKind[] kinds = [FrameKind.Heartbeat, FrameKind.PeerMessages, FrameKind.BulkMessages, FrameKind.Call];
        var connection = new RecordingConnection();
        var link = new PeerLink(connection, "b", buildLevel, _gate);
        Peers.Admits("b", 1, Offer(offer));

        Assert.All(kinds, kind => Assert.True(link.Send(kind, static _ => { })));

        Assert.Equal(kinds[..frames], connection.Sent);
    }

    [Fact]
    public void Node_LeavesTheLeadToAnEarlierPeer_UntilTheClusterHasLoggedTheFloor()
    {
        _gate.Applied(7);
        Peers.Admits("b", 1, Offer(7));
        Assert.False(_gate.AwaitsFloor);

        Peers.Admits("b", 1, Offer(8));
        Assert.Equal((true, 7, 8), (_gate.AwaitsFloor, _gate.Reached, _gate.Active));

        _gate.Applied(8);
        Assert.False(_gate.AwaitsFloor);
    }

    [Theory]
    [InlineData(9, false, 9, true)]
    [InlineData(8, true, 8, false)]
    [InlineData(null, true, 8, true)]
    [InlineData(null, false, 8, false)]
    public void AbsentNode_CountsAsTheFloor_AndOnlyANewClusterWaitsForIt(int? offer, bool isNew, int raised, bool waits)
    {
        _gate.SetBuilds([("a", Offer(9)), ("c", Offer(offer))]);

        Assert.Equal((raised, waits), (_gate.Support.LowestVersion, _gate.IsAboutToReach(9, expectsAbsent: isNew)));
    }

    private static BuildReport? Offer(int? level) => level is null ? null : new([new MachineBuild(DirectoryMachine.WireName, 1, level.Value)]);

    private sealed class RecordingConnection : IConnection
    {
        public List<FrameKind> Sent { get; } = [];

        public string RemoteAddress => "b:1";

        public Task Completion => Task.CompletedTask;

        public bool IsHostile => false;

        public long QueuedBytes => 0;

        public bool IsBehind => false;

        public void Start(IFrameReceiver receiver, bool hasOwnThread = false) => throw new NotSupportedException();

        public bool Send(Frame frame) => Send(frame.Kind, frame.Write);

        public bool Send(FrameKind kind, Action<WireWriter> writeBody)
        {
            Sent.Add(kind);
            return true;
        }

        public Task CloseAsync(string reason) => throw new NotSupportedException();

        public void Abort(string reason) => Assert.Fail(reason);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
