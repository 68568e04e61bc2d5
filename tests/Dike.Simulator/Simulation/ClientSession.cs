using Dike.Node;
using Dike.Node.Shards;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>A node's end of a client's connection. It gives the client's frames to the production router, and traces both directions.</summary>
internal sealed class ClientSession(SimulatedWorld world, SimulatedNode node, IConnection connection) : IAnswerSink
{
    private readonly SimulatedProcess _process = node.Process!;

    /// <inheritdoc/>
    public ConnectionBudget Budget { get; } = new(ConnectionBudget.DefaultMaxBytes);

    /// <summary>Where a node listens for clients.</summary>
    public static string AddressOf(string node) => $"{node}:1";

    /// <summary>The node's process accepts clients from now on.</summary>
    public static void Listen(SimulatedWorld world, SimulatedNode node) => world.Network.Bind(node.Process!.Platform, AddressOf(node.Name))
        .Accept(SimulatedWorld.Limits, connection => new ClientSession(world, node, connection).Start(), static _ => { });

    /// <inheritdoc/>
    public void Answer(Frame answer)
    {
        node.Reach(CrashPoint.AfterSend);
        world.Trace.Note(node.Index, TraceEvent.Answered, (long)answer.Kind, (long)((answer as CallResult)?.Status ?? 0), answer);
        node.HasAnswered |= answer is CallResult { Status: CallStatus.Done or CallStatus.Rejected or CallStatus.Failed };
        connection.Send(answer);
    }

    private void Start()
    {
        _process.Sessions.Add(this);
        connection.Start(FrameReceiver.Of(Receive, _ =>
        {
            _process.Sessions.Remove(this);
            _process.Queue.Post(new OwnerGone(this));
        }));
    }

    private void Receive(Frame frame)
    {
        world.Trace.Note(node.Index, TraceEvent.Asked, (long)frame.Kind, (frame as Call)?.Group ?? 0, frame);
        if (frame is Hello)
        {
            Answer(new Welcome(
                world.Membership.ClusterId, node.Name, node.Incarnation, node.Boot, node.StartId, node.Clock.UtcTicks,
                SimulatedWorld.Limits.MaxFrameBytes));
            return;
        }

        _process.Router.OnFrame(this, frame);
        if (_process.Queue.HasInputs)
        {
            _process.Queue.Work();
        }
    }
}
