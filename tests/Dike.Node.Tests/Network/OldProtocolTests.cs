using Dike.Node.Tests.Running;
using Dike.Node.Tests.Security;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Node.Tests.Network;

/// <summary>A real node meets clients and nodes of the releases before 0.5, and of 0.5.</summary>
public sealed class OldProtocolTests
{
    private const string UpgradeCluster = "Stop all nodes, copy their data directories, and start them all with the new Dike.";

    [Fact]
    public async Task Hello_BeforeProtocol6_IsRefusedWithTheRemedy_AndThatOfRelease05IsWelcomed()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        for (ushort protocol = 1; protocol <= 5; protocol++)
        {
            string why = $"runs Dike 0.4 or earlier (protocol {protocol}), and node 'node-0' needs protocol 6. ";
            string ofClient = await RefusalAsync(ConnectionRole.Client, protocol);
            Assert.Equal($"the client {why}Upgrade the client's Dike packages, or the tool 'dike', to the release of the nodes", ofClient);
            Assert.Contains(cluster.Logs[0].Lines, line => line.Text.Contains(ofClient, StringComparison.Ordinal));
            Assert.StartsWith($"node 'old' {why}{UpgradeCluster}", await RefusalAsync(ConnectionRole.Peer, protocol), StringComparison.Ordinal);
            Assert.StartsWith($"node 'old' {why}{UpgradeCluster}", await RefusalAsync(ConnectionRole.Founding, protocol), StringComparison.Ordinal);
        }

        foreach (ConnectionRole role in (ConnectionRole[])[ConnectionRole.Client, ConnectionRole.Founding])
        {
            Assert.Equal(6, Assert.IsType<Welcome>(await AskAsync(role, protocol: 6)).Extensions.Protocol);
        }

        async Task<string> RefusalAsync(ConnectionRole role, ushort protocol) => Assert.IsType<Refused>(await AskAsync(role, protocol)).Reason;

        // Every release up to 0.5 offers protocol 1 as its oldest.
        async Task<Frame?> AskAsync(ConnectionRole role, ushort protocol)
        {
            await using RawCaller caller = await RawCaller.ConnectAsync(cluster, new DikeTlsOptions());
            string name = role == ConnectionRole.Client ? "" : "old";
            var hello = new Hello(1, role, "dike", cluster.Nodes[0]!.ClusterId, name, 77, 1, 1);
            return await caller.AskAsync(hello with { Extensions = new(protocol, (ushort)(protocol + 1)) });
        }
    }

    [SlowFact]
    public async Task NewNode_WhoseSeedIsOfAnOldRelease_StopsWithTheRemedy()
    {
        await using FrameListener old = ListenAsOldNode("127.0.0.1:0");
        await using TestCluster cluster = TestCluster.Make(3, (_, options) => options.Cluster.Seeds[2] = old.Address);

        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(async () =>
        {
            DikeNode node = await cluster.StartNodeAsync(0);
            await node.Completion.WaitAsync(TestCluster.Bound);
        });

        Assert.Contains($"protocol 1 to 5, so it runs Dike 0.4 or earlier. {UpgradeCluster}", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("Dike:Cluster:Seeds", refusal.Message, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task Member_WhosePeerIsOfAnOldRelease_LogsTheRemedy()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await cluster.StopNodeAsync(2);

        await using FrameListener old = ListenAsOldNode(cluster.Addresses[2]);

        await Eventually.TrueAsync(
            () => cluster.Logs[0].Lines.Any(line => line.Text.Contains(UpgradeCluster, StringComparison.Ordinal)), "the remedy in the log");
    }

    private static FrameListener ListenAsOldNode(string address) =>
        FrameListener.Start(address, new TransportLimits(), connection => connection.Start(new OldNode()));

    /// <summary>Answers a Hello as release 0.4 does if the sender's oldest protocol is too new for it.</summary>
    private sealed class OldNode : IFrameReceiver
    {
        public void OnFrame(IConnection connection, FrameKind kind, ReadOnlySpan<byte> body)
        {
            string reason = $"protocol {((Hello)FrameCodec.Read(kind, body)).Protocol} is not spoken here; node 'old' speaks protocol 1 to 5";
            connection.Send(new Refused(reason));
            _ = connection.CloseAsync(reason);
        }

        public void OnClosed(IConnection connection, string reason)
        {
        }
    }
}
