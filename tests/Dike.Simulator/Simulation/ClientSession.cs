using System.Buffers;
using Dike.Node;
using Dike.Node.Shards;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>A client's connection to a node: carries real bytes in both directions, in order, until one end is gone. The node's side of it answers as production does.</summary>
/// <param name="world">The run.</param>
/// <param name="node">The node.</param>
/// <param name="receive">Takes what the node answers.</param>
internal sealed class ClientSession(SimulatedWorld world, SimulatedNode node, Action<Frame> receive) : IAnswerSink
{
    private readonly ArrayBufferWriter<byte> _body = new(256);
    private readonly ulong _start = node.StartId;
    private long _lastToNode;
    private long _lastToClient;

    public SimulatedNode Node => node;

    /// <inheritdoc/>
    public ConnectionBudget Budget { get; } = new(ConnectionBudget.DefaultMaxBytes);

    public bool IsOpen { get; private set; } = true;

    /// <summary>Sends a frame to the node.</summary>
    public void Send(Frame frame)
    {
        Frame received = Copy(frame);
        _lastToNode = Math.Max(_lastToNode, world.Time.Now + 150 + world.Random.Next(100));
        world.Time.At(_lastToNode, () => Receive(received));
    }

    /// <inheritdoc/>
    public void Answer(Frame answer)
    {
        if (node.StartId == _start && node.IsAlive)
        {
            node.Reach(CrashPoint.AfterSend);
        }

        Frame received = Copy(answer);
        world.Trace.Note(node.Index, TraceEvent.Answered, (long)answer.Kind, (long)((answer as CallResult)?.Status ?? 0), answer);
        _lastToClient = Math.Max(_lastToClient, world.Time.Now + 150 + world.Random.Next(100));
        world.Time.At(_lastToClient, () =>
        {
            if (IsOpen)
            {
                receive(received);
            }
        });
    }

    /// <summary>One end is gone. The node learns it as it learns of every end of a connection.</summary>
    public void Close()
    {
        if (IsOpen)
        {
            IsOpen = false;
            if (node.IsAlive && node.StartId == _start)
            {
                node.Post(new OwnerGone(this));
            }
        }
    }

    private void Receive(Frame frame)
    {
        if (!IsOpen || !node.IsAlive || node.StartId != _start)
        {
            return;
        }

        world.Trace.Note(node.Index, TraceEvent.Asked, (long)frame.Kind, (frame as Call)?.Group ?? 0, frame);
        switch (frame)
        {
            case Hello:
                Answer(new Welcome(world.Membership.ClusterId, node.Name, node.Incarnation, node.Boot, node.StartId, node.Clock.UtcTicks, 16 << 20));
                break;
            default:
                Route(node.Process!, frame);
                break;
        }
    }

    private void Route(SimulatedProcess process, Frame frame)
    {
        process.Router.OnFrame(this, frame);
        if (process.Queue.HasInputs)
        {
            process.Queue.Work();
        }
    }

    private Frame Copy(Frame frame)
    {
        _body.ResetWrittenCount();
        FrameCodec.Write(frame, _body);
        return FrameCodec.Read(frame.Kind, _body.WrittenSpan);
    }
}
