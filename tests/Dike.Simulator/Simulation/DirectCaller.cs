using Dike.Testing.Virtual;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>Sends single calls to a node of the caller's choice, without the retries and redirects of a client.</summary>
internal sealed class DirectCaller(SimulatedWorld world)
{
    private readonly VirtualProcess _process = world.NewProcess("direct");
    private readonly VirtualConnection?[] _connections = new VirtualConnection?[world.Plan.Nodes];
    private readonly Dictionary<long, Action<CallResult>> _receivers = [];

    /// <summary>Sends a call to a node that runs. Each answer goes to <paramref name="receive"/>, and there may be none.</summary>
    public void Send(SimulatedNode node, Call call, Action<CallResult> receive)
    {
        if (_connections[node.Index] is not { Peer.IsClosed: false } connection)
        {
            _connections[node.Index] = connection = world.Network.Connect(_process, ClientSession.AddressOf(node.Name), SimulatedWorld.Limits)!;
            connection.Start(FrameReceiver.Of(Receive, static _ => { }));
        }

        long correlation = _receivers.Count + 1;
        _receivers.Add(correlation, receive);
        connection.Send(call with { Correlation = correlation });
    }

    private void Receive(Frame frame)
    {
        if (frame is CallResult result)
        {
            _receivers[result.Correlation](result);
        }
    }
}
