using Dike.Node.Liveness;
using Dike.Node.Network;
using Dike.Node.Shards;
using Dike.Testing.Virtual;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>
/// The connections between nodes on the <see cref="VirtualNetwork"/>. Each node dials every other one, and both ends ask their rosters.
/// A <see cref="FaultyLink"/> carries the frames of each connection, under the conditions of its direction.
/// </summary>
internal sealed class PeerLinks
{
    private readonly SimulatedWorld _world;
    private readonly DeterministicRandom _random;
    private readonly LinkConditions[,] _conditions;
    private readonly FaultyLink?[,] _links;
    private long _lastLink;

    public PeerLinks(SimulatedWorld world)
    {
        _world = world;
        _random = new DeterministicRandom((ulong)world.Plan.Seed, 2);
        _conditions = new LinkConditions[Count, Count];
        _links = new FaultyLink?[Count, Count];
        for (int from = 0; from < Count; from++)
        {
            for (int to = 0; to < Count; to++)
            {
                _conditions[from, to] = new LinkConditions();
            }
        }
    }

    /// <summary>Frames that were sent, whatever became of them.</summary>
    public long Frames { get; private set; }

    /// <summary>The bytes of their bodies.</summary>
    public long Bytes { get; private set; }

    public int Count => _world.Plan.Nodes;

    /// <summary>Lets a test falsify what one group tells another, to show that the checkers notice.</summary>
    public Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> SpoilGroupCall { get; set; } = static message => message;

    public LinkConditions this[int from, int to] => _conditions[from, to];

    /// <summary>Whether frames could pass in both directions now.</summary>
    public bool AreConnected(int one, int other) => _conditions[one, other].Blocks == 0 && _conditions[other, one].Blocks == 0;

    /// <summary>The open connection of a direction, or null.</summary>
    public FaultyLink? Find(int from, int to) => _links[from, to] is { IsOpen: true } link ? link : null;

    public void NoteSent(VirtualFrame frame)
    {
        Frames++;
        Bytes += frame.Body.Length;
    }

    /// <summary>A node came up: it accepts its peers, and dials them as long as its process lives.</summary>
    public void Join(SimulatedNode node)
    {
        VirtualProcess process = node.Process!.Platform;
        _world.Network.Bind(process, AddressOf(node)).Accept(SimulatedWorld.Limits, static _ => { }, static _ => { });
        foreach (SimulatedNode other in _world.Nodes.Where(other => other != node))
        {
            process.In(1_000 + _random.Next(4_000), () => Dial(node, other));
        }
    }

    /// <summary>Old frames arrive in every direction that has a connection, now and in the next moments.</summary>
    public void ReplayEverywhere(int frames, FaultKind fault)
    {
        foreach (FaultyLink? link in _links)
        {
            for (int frame = 0; frame < frames && link is { IsOpen: true }; frame++)
            {
                link.Replay(_world.Now + _random.Next(30_000), fault);
            }
        }
    }

    private static string AddressOf(SimulatedNode node) => $"{node.Name}:2";

    private void Dial(SimulatedNode from, SimulatedNode to)
    {
        if (!AreConnected(from.Index, to.Index))
        {
            _conditions[from.Index, to.Index].HitBlocks(_world.Probes);
            _conditions[to.Index, from.Index].HitBlocks(_world.Probes);
        }
        else if (_world.Network.Connect(from.Process!.Platform, AddressOf(to), SimulatedWorld.Limits) is { } outgoing)
        {
            if (TryOpen(from, to, outgoing))
            {
                return;
            }

            outgoing.Abort("one of the nodes has refused the other");
        }

        from.Process?.Platform.In(50_000 + _random.Next(100_000), () => Dial(from, to));
    }

    /// <summary>The dialed node decides first, and takes the link for open. Then the dialer checks who has answered, and may refuse.</summary>
    private bool TryOpen(SimulatedNode from, SimulatedNode to, VirtualConnection outgoing)
    {
        VirtualConnection incoming = outgoing.Peer!;
        if (to.Peers.Admit(from, incoming.Abort) is not { } closeAtReceiver)
        {
            return false;
        }

        long number = ++_lastLink;
        outgoing.Carrier = _links[from.Index, to.Index] = new FaultyLink(_world, from.Index, to.Index, outgoing, _random);
        _conditions[from.Index, to.Index].LastArrival = 0;
        _world.Trace.Note(from.Index, TraceEvent.LinkUp, to.Index, number);
        to.Post(new LinkOpened(from.Index, from.Incarnation, LinkDirection.Incoming, number, null));
        incoming.Start(new FrameReceiver((kind, body) => Receive(from, to, PeerFrames.Read(from.Index, number, kind, body)), reason =>
        {
            to.Post(new LinkClosed(from.Index, LinkDirection.Incoming, number, reason));
            closeAtReceiver();
        }));
        if (from.Peers.Admit(to, outgoing.Abort) is not { } closeAtSender)
        {
            return false;
        }

        var link = new PeerLink(outgoing, to.Name, FeatureLevels.Newest, from.Process!.Features);
        from.Post(new LinkOpened(to.Index, to.Incarnation, LinkDirection.Outgoing, number, link));
        outgoing.Start(new FrameReceiver(static (kind, _) => throw new InvalidFrameException($"a {kind} frame goes to the dialer"), reason =>
        {
            _world.Trace.Note(from.Index, TraceEvent.LinkDown, to.Index, number, reason);
            from.Post(new LinkClosed(to.Index, LinkDirection.Outgoing, number, reason));
            closeAtSender();
            outgoing.Process.In(_random.Next(100_000), () => Dial(from, to));
        }));
        return true;
    }

    private void Receive(SimulatedNode from, SimulatedNode to, ShardInput input)
    {
        if (input is DirectFrameReceived { Frame: Call call } direct)
        {
            input = direct with { Frame = call with { Arguments = SpoilGroupCall(call.Arguments) } };
        }

        _world.Trace.Note(to.Index, TraceEvent.Delivered, from.Index, 0, input);
        to.Post(input);
    }
}
