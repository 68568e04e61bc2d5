using Dike.Node.Liveness;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>
/// Everything between the nodes: connections that are dialled, made and broken, and frames on their way. A good network delivers in order and loses nothing while a connection
/// lasts; under faults this one loses, doubles, overtakes and repeats single frames on living connections, also old ones from earlier connections and starts, because
/// nothing of the protocol's safety may rest on TCP.
/// </summary>
internal sealed class SimulatedNetwork
{
    /// <summary>Old frames of each direction.</summary>
    private const int KeptFrames = 24;
    private const long BaseDelayUs = 120;
    private const long MaxBacklogUs = 5_000_000;

    private readonly VirtualTime _time;
    private readonly DeterministicRandom _random;
    private readonly RunTrace _trace;
    private readonly FaultProbes _probes;
    private readonly IReadOnlyList<SimulatedNode> _nodes;
    private readonly LinkConditions[,] _conditions;
    private readonly SimulatedLink?[,] _links;
    private readonly List<PeerMessagesReceived>[,] _kept;
    private long _lastLink;

    public SimulatedNetwork(VirtualTime time, DeterministicRandom random, RunTrace trace, FaultProbes probes, IReadOnlyList<SimulatedNode> nodes, int count)
    {
        _time = time;
        _random = random;
        _trace = trace;
        _probes = probes;
        _nodes = nodes;
        _conditions = new LinkConditions[count, count];
        _links = new SimulatedLink?[count, count];
        _kept = new List<PeerMessagesReceived>[count, count];
        for (int from = 0; from < count; from++)
        {
            for (int to = 0; to < count; to++)
            {
                _conditions[from, to] = new LinkConditions();
                _kept[from, to] = [];
            }
        }
    }

    /// <summary>Frames that were sent, whatever became of them.</summary>
    public long Frames { get; private set; }

    /// <summary>The bytes of their bodies.</summary>
    public long Bytes { get; private set; }

    public LinkConditions this[int from, int to] => _conditions[from, to];

    public int Count => _conditions.GetLength(0);

    /// <summary>The node at one end of a link.</summary>
    public SimulatedNode NodeAt(int index) => _nodes[index];

    /// <summary>Whether frames could pass in both directions now.</summary>
    public bool AreConnected(int one, int other) => Passes(one, other) && Passes(other, one);

    /// <summary>Whether a frame could pass now.</summary>
    public bool Passes(int from, int to) => _conditions[from, to].Blocks == 0;

    /// <summary>A node came up: it dials all others, and goes on as long as it lives.</summary>
    public void Join(SimulatedNode node)
    {
        for (int to = 0; to < Count; to++)
        {
            if (to != node.Index)
            {
                Redial(node, node.StartId, to, 1_000 + _random.Next(4_000));
            }
        }
    }

    /// <summary>A node is gone without a word: its connections break, and those who can be reached learn it.</summary>
    public void Leave(int node)
    {
        for (int other = 0; other < Count; other++)
        {
            Break(_links[node, other], "its end is gone");
            Break(_links[other, node], "its end is gone");
        }
    }

    /// <summary>Cuts a connection on behalf of the node that made it.</summary>
    public void Close(SimulatedLink link, string reason) => Break(link.IsOpen ? link : null, reason);

    /// <summary>Whether a slow line has half as much to carry as it takes.</summary>
    public bool IsBehind(SimulatedLink link) => _conditions[link.From, link.To].BusyUntil - _time.Now > MaxBacklogUs / 2;

    /// <summary>Lets a test falsify what one group tells another, to show that the checkers notice.</summary>
    public Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> SpoilGroupCall { get; set; } = static message => message;

    /// <summary>Takes a frame.</summary>
    /// <returns>False if the line is too far behind.</returns>
    public bool Send(SimulatedLink link, FrameKind kind, ShardInput input, int bytes)
    {
        Invariant.Require(link.IsOpen, $"link {link.Number}");
        LinkConditions line = _conditions[link.From, link.To];
        Frames++;
        Bytes += bytes;
        _trace.Note(link.From, TraceEvent.Sent, link.To, RunTrace.Pack((long)kind, bytes), input);
        if (Loses(link, line))
        {
            _trace.Note(link.From, TraceEvent.Lost, link.To, (long)kind, input);
            return true;
        }

        long arrival = ArrivalOf(line, bytes);
        if (arrival - _time.Now > MaxBacklogUs && line.CloggedUntil == 0)
        {
            return false;
        }

        // What is lost here may still be one of the old frames that arrive some day.
        Keep(link, input);
        if (input is PeerMessagesReceived messages && !line.Filter.IsEmpty)
        {
            PeerEnvelope[] passing = line.Filter.Pass(messages.Envelopes, _probes);
            if (passing.Length == 0)
            {
                _trace.Note(link.From, TraceEvent.Lost, link.To, (long)kind, input);
                return true;
            }

            input = messages with { Envelopes = passing };
        }

        Deliver(link, input, arrival);
        if (line.Duplicate > 0 && _random.NextDouble() < line.Duplicate)
        {
            _probes.Fired(FaultKind.Duplicate);
            Deliver(link, input, arrival + _random.Next(1_000_000));
        }

        if (line.Replay > 0)
        {
            ReplayBeside(link, line, input, arrival);
        }

        return true;
    }

    private bool Loses(SimulatedLink link, LinkConditions line)
    {
        if (line.Blocks > 0)
        {
            HitBlock(link.From, link.To);
            return true;
        }

        bool loses = line.Loss > 0 && _random.NextDouble() < line.Loss;
        if (loses)
        {
            _probes.Fired(FaultKind.Loss);
        }

        return loses;
    }

    /// <summary>Perhaps an old frame arrives beside one that was just sent; beside a question for a promise an old promise, in the other direction.</summary>
    private void ReplayBeside(SimulatedLink link, LinkConditions line, ShardInput sent, long arrival)
    {
        if (_random.NextDouble() < line.Replay)
        {
            Replay(link, arrival, FaultKind.LateReplay);
        }

        if (sent is PeerMessagesReceived asked && Holds(asked, MessageKind.Prepare))
        {
            ReplayPromise(link.To, link.From, arrival);
        }
    }

    /// <summary>Something could not pass: a hit of every fault that blocks the direction.</summary>
    private void HitBlock(int from, int to)
    {
        foreach (FaultKind fault in _conditions[from, to].BlockedBy)
        {
            _probes.Fired(fault);
        }
    }

    private long ArrivalOf(LinkConditions line, int bytes)
    {
        long delay = BaseDelayUs + _random.Next(80);
        if (line.DelayMs > 0)
        {
            delay += (long)(-Math.Log(1 - _random.NextDouble()) * line.DelayMs * 1_000);
            _probes.Fired(FaultKind.Delay);
        }

        long departure = _time.Now;
        if (line.Bandwidth > 0)
        {
            departure = line.BusyUntil = Math.Max(line.BusyUntil, departure) + (long)(bytes / line.Bandwidth / 1_024 * 1_000_000);
            _probes.Fired(FaultKind.SlowLink);
        }

        long arrival = departure + delay;
        if (line.CloggedUntil > arrival)
        {
            arrival = line.CloggedUntil;
            _probes.Fired(FaultKind.CloggedLink);
        }

        if (line.Reorder > 0 && _random.NextDouble() < line.Reorder)
        {
            _probes.Fired(FaultKind.Reorder);
            return arrival + _random.Next(20_000);
        }

        return line.LastArrival = Math.Max(line.LastArrival, arrival);
    }

    private void Deliver(SimulatedLink link, ShardInput input, long arrival) => _time.At(arrival, () =>
    {
        if (link.IsOpen && Passes(link.From, link.To))
        {
            _trace.Note(link.To, TraceEvent.Delivered, link.From, 0, input);
            _nodes[link.To].Post(input);
        }
        else
        {
            HitBlock(link.From, link.To);
        }
    });

    private void Keep(SimulatedLink link, ShardInput input)
    {
        if (input is PeerMessagesReceived messages)
        {
            List<PeerMessagesReceived> kept = _kept[link.From, link.To];
            if (kept.Count < KeptFrames)
            {
                kept.Add(messages);
            }
            else if (_random.Next(4) == 0)
            {
                // Any one may go: some of the very first frames stay for a long time, and those are the interesting ones.
                kept[_random.Next(KeptFrames)] = messages;
            }
        }
    }

    /// <summary>Old frames arrive in every direction that has a connection, now and in the next moments.</summary>
    public void ReplayEverywhere(int frames, FaultKind fault)
    {
        foreach (SimulatedLink? link in _links)
        {
            for (int frame = 0; frame < frames && link is { IsOpen: true }; frame++)
            {
                Replay(link, _time.Now + 50 + _random.Next(30_000), fault);
            }
        }
    }

    /// <summary>An old frame of the same direction arrives on the present connection as if it had just been sent.</summary>
    private void Replay(SimulatedLink link, long arrival, FaultKind fault)
    {
        List<PeerMessagesReceived> kept = _kept[link.From, link.To];
        if (kept.Count > 0)
        {
            _probes.Fired(fault);
            Deliver(link, kept[_random.Next(kept.Count)] with { Link = link.Number }, arrival);
        }
    }

    /// <summary>
    /// An old promise arrives while a candidate waits for one. Drawn from all old frames it would hardly ever meet one: a candidacy is over within milliseconds.
    /// </summary>
    private void ReplayPromise(int from, int to, long arrival)
    {
        PeerMessagesReceived[] promises = [.. _kept[from, to].Where(kept => Holds(kept, MessageKind.Promise))];
        if (promises.Length > 0 && _links[from, to] is { IsOpen: true } link)
        {
            _probes.Fired(FaultKind.LateReplay);
            Deliver(link, promises[_random.Next(promises.Length)] with { Link = link.Number }, arrival);
        }
    }

    private static bool Holds(PeerMessagesReceived messages, MessageKind kind) => messages.Envelopes.Any(envelope => envelope.Message?.Kind == kind);

    private void Redial(SimulatedNode node, ulong start, int to, long inUs) => _time.In(inUs, () =>
    {
        if (!node.IsAlive || node.StartId != start)
        {
            return;
        }

        SimulatedLink? link = _links[node.Index, to];
        if (link is not { IsOpen: true } && AreConnected(node.Index, to))
        {
            if (_nodes[to].IsAlive)
            {
                Open(node, _nodes[to]);
            }

            // Whoever missed the end of the last connection, because nothing passed then, hears of it now.
            EndAtReceiver(link, "nobody answers on it any more");
        }
        else if (link is not { IsOpen: true })
        {
            HitBlock(node.Index, to);
            HitBlock(to, node.Index);
        }

        Redial(node, start, to, 50_000 + _random.Next(100_000));
    });

    /// <summary>One node greets another. Who is greeted decides first, and takes the link for open; then the other one looks who has answered, and may end it again.</summary>
    private void Open(SimulatedNode from, SimulatedNode to)
    {
        var link = new SimulatedLink(this, from.Index, to.Index, ++_lastLink);
        if (to.Peers.Admit(from, link.Abort) is not { } closeAtReceiver)
        {
            return;
        }

        _links[from.Index, to.Index] = link;
        _conditions[from.Index, to.Index].LastArrival = 0;
        _trace.Note(from.Index, TraceEvent.LinkUp, to.Index, link.Number);
        to.Post(new LinkOpened(from.Index, from.Incarnation, LinkDirection.Incoming, link.Number, null));
        link.EndAtReceiver = reason =>
        {
            to.Post(new LinkClosed(from.Index, LinkDirection.Incoming, link.Number, reason));
            closeAtReceiver();
        };
        if (from.Peers.Admit(to, link.Abort) is not { } closeAtSender)
        {
            Break(link, "refused by the node that made it");
            return;
        }

        from.Post(new LinkOpened(to.Index, to.Incarnation, LinkDirection.Outgoing, link.Number, link));
        link.EndAtSender = reason =>
        {
            from.Post(new LinkClosed(to.Index, LinkDirection.Outgoing, link.Number, reason));
            closeAtSender();
        };
    }

    private void Break(SimulatedLink? link, string reason)
    {
        if (link is null || !link.IsOpen)
        {
            return;
        }

        link.IsOpen = false;
        _trace.Note(link.From, TraceEvent.LinkDown, link.To, link.Number, reason);
        _time.In(50, () => link.EndAtSender(reason));
        if (Passes(link.From, link.To))
        {
            _time.In(200, () => EndAtReceiver(link, reason));
        }
    }

    private static void EndAtReceiver(SimulatedLink? link, string reason)
    {
        Action<string>? end = link?.EndAtReceiver;
        if (end is not null)
        {
            link!.EndAtReceiver = null;
            end(reason);
        }
    }
}
