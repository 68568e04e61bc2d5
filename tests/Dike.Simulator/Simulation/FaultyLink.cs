using System.Buffers;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Testing.Virtual;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>
/// Carries the frames of one connection between nodes. Under faults it loses, delays, doubles and reorders them while the connection lives,
/// and repeats old ones of earlier connections and starts, because the protocol's safety must not rest on TCP.
/// </summary>
internal sealed class FaultyLink(SimulatedWorld world, int from, int to, VirtualConnection sender, DeterministicRandom random) : IFrameCarrier
{
    /// <summary>Old frames of each direction.</summary>
    private const int KeptFrames = 24;
    private const long MaxBacklogUs = 5_000_000;

    private readonly LinkConditions _line = world.Links[from, to];
    private readonly VirtualConnection _receiver = sender.Peer!;

    public bool IsOpen => !sender.IsClosed && !_receiver.IsClosed;

    /// <summary>Whether a slow line has half as much to carry as it takes.</summary>
    public bool IsBehind => _line.BusyUntil - world.Now > MaxBacklogUs / 2;

    /// <inheritdoc/>
    public bool Carry(VirtualFrame frame)
    {
        world.Links.NoteSent(frame);
        Trace(TraceEvent.Sent, RunTrace.Pack((long)frame.Kind, frame.Body.Length), frame);
        bool isTaken = true;
        if (Loses())
        {
            Trace(TraceEvent.Lost, (long)frame.Kind, frame);
        }
        else
        {
            isTaken = TrySend(frame);
        }

        if (HasMessages(frame))
        {
            world.Nodes[from].Reach(CrashPoint.AfterSend);
        }

        return isTaken;
    }

    /// <summary>While nothing passes, the receiver is not told. It may then get the next connection first.</summary>
    public void CarryEnd()
    {
        if (_line.Blocks == 0)
        {
            _receiver.Enqueue(null);
        }
        else if (!_receiver.IsClosed)
        {
            world.Time.In(50_000 + random.Next(100_000), CarryEnd);
        }
    }

    /// <summary>An old frame of the same direction arrives on this connection as if it had just been sent.</summary>
    public void Replay(long arrival, FaultKind fault) => Replay(_line.Kept, arrival, fault);

    private static bool HasMessages(VirtualFrame frame) => frame.Kind is FrameKind.PeerMessages or FrameKind.BulkMessages;

    private static bool Holds(VirtualFrame frame, MessageKind kind) =>
        HasMessages(frame) && PeerEnvelope.ReadAll(frame.Body.Span).Any(envelope => envelope.Message?.Kind == kind);

    private bool Loses()
    {
        if (_line.Blocks > 0)
        {
            _line.HitBlocks(world.Probes);
            return true;
        }

        return Happens(_line.Loss, FaultKind.Loss);
    }

    private bool Happens(double share, FaultKind fault)
    {
        bool happens = share > 0 && random.NextDouble() < share;
        if (happens)
        {
            world.Probes.Fired(fault);
        }

        return happens;
    }

    private bool TrySend(VirtualFrame frame)
    {
        bool mustQueue = _line.LastArrival >= world.Now;
        long arrival = ArrivalOf(frame.Body.Length);
        if (arrival - world.Now > MaxBacklogUs && _line.CloggedUntil == 0)
        {
            return false;
        }

        // What the filter takes may still be one of the old frames that arrive some day.
        Keep(frame);
        if (Filter(frame) is not { } passing)
        {
            Trace(TraceEvent.Lost, (long)frame.Kind, frame);
            return true;
        }

        if (arrival == world.Now && !mustQueue)
        {
            _receiver.Enqueue(passing);
        }
        else
        {
            Deliver(passing, arrival);
        }

        if (Happens(_line.Duplicate, FaultKind.Duplicate))
        {
            Deliver(passing, arrival + random.Next(1_000_000));
        }

        if (_line.Replay > 0)
        {
            ReplayBeside(passing, arrival);
        }

        return true;
    }

    /// <summary>When the faults let a frame go. The connection's own latency comes on top.</summary>
    private long ArrivalOf(int bytes)
    {
        long arrival = world.Now;
        if (_line.Bandwidth > 0)
        {
            arrival = _line.BusyUntil = Math.Max(_line.BusyUntil, arrival) + (long)(bytes / _line.Bandwidth / 1_024 * 1_000_000);
            world.Probes.Fired(FaultKind.SlowLink);
        }

        if (_line.DelayMs > 0)
        {
            arrival += (long)(-Math.Log(1 - random.NextDouble()) * _line.DelayMs * 1_000);
            world.Probes.Fired(FaultKind.Delay);
        }

        if (_line.CloggedUntil > arrival)
        {
            arrival = _line.CloggedUntil;
            world.Probes.Fired(FaultKind.CloggedLink);
        }

        if (Happens(_line.Reorder, FaultKind.Reorder))
        {
            return arrival + random.Next(20_000);
        }

        return _line.LastArrival = Math.Max(_line.LastArrival, arrival);
    }

    /// <summary>The frame without the kinds of messages that do not pass, or null if none is left.</summary>
    private VirtualFrame? Filter(VirtualFrame frame)
    {
        if (_line.Filter.IsEmpty || !HasMessages(frame))
        {
            return frame;
        }

        PeerEnvelope[] passing = _line.Filter.Pass(PeerEnvelope.ReadAll(frame.Body.Span), world.Probes);
        if (passing.Length == 0)
        {
            return null;
        }

        var body = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(body);
        writer.UInt32((uint)passing.Length);
        Array.ForEach(passing, envelope => envelope.Write(writer));
        return frame with { Body = body.WrittenMemory };
    }

    private void Deliver(VirtualFrame frame, long arrival) => world.Time.At(arrival, () =>
    {
        if (IsOpen && _line.Blocks == 0)
        {
            _receiver.Enqueue(frame);
        }
        else
        {
            _line.HitBlocks(world.Probes);
        }
    });

    private void Keep(VirtualFrame frame)
    {
        if (!HasMessages(frame))
        {
            return;
        }

        if (_line.Kept.Count < KeptFrames)
        {
            _line.Kept.Add(frame);
        }
        else if (random.Next(4) == 0)
        {
            // Any one may go: some of the very first frames stay for a long time, and those are the interesting ones.
            _line.Kept[random.Next(KeptFrames)] = frame;
        }
    }

    /// <summary>
    /// Perhaps an old frame arrives beside one that was just sent. A prepare also gets an old promise back: drawn from all old frames, that would
    /// hardly ever meet a candidacy, which is over within milliseconds.
    /// </summary>
    private void ReplayBeside(VirtualFrame sent, long arrival)
    {
        if (random.NextDouble() < _line.Replay)
        {
            Replay(arrival, FaultKind.LateReplay);
        }

        if (Holds(sent, MessageKind.Prepare) && world.Links.Find(to, from) is { } back)
        {
            back.Replay(back._line.Kept.FindAll(kept => Holds(kept, MessageKind.Promise)), arrival, FaultKind.LateReplay);
        }
    }

    private void Replay(List<VirtualFrame> frames, long arrival, FaultKind fault)
    {
        if (frames.Count > 0)
        {
            world.Probes.Fired(fault);
            Deliver(frames[random.Next(frames.Count)], arrival);
        }
    }

    private void Trace(TraceEvent what, long detail, VirtualFrame frame) =>
        world.Trace.Note(from, what, to, detail, world.Trace.IsRead ? PeerFrames.Read(from, 0, frame.Kind, frame.Body.Span) : null);
}
