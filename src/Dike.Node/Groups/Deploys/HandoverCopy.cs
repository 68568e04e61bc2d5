using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// The leader's part in copying its state to another build while it serves. The waiting replicas load a snapshot from <see cref="Base"/> on.
/// Each time a majority has caught up, it logs what has changed meanwhile, until that is little enough for the pause. Not replicated:
/// the next leader begins again.
/// </summary>
internal sealed class HandoverCopy(Replica replica, ApplyLoop loop, Proposer proposer, GroupOptions options, ulong successor, long stateBytes)
    : IDisposable
{
    private const int LeastPieceBytes = 1 << 10;

    /// <summary>A key that is larger than so many last sets may take an election timeout to convert.</summary>
    private const int SetsPerHugeKey = 16;

    private const int LeastHugeKeyBytes = 64 << 10;

    private readonly LogTracker _tracker = new(loop.AppliedRing.Rings);
    private readonly Ballot _ballot = replica.Promised;

    // What is left of the current set: one writer, or one for each table of a shared log.
    private Queue<ChangeSetWriter> _writers = [];
    private int _pieces;

    // The slots of the last two pieces. No more are undecided at once, so that commands do not queue behind a large set.
    private (Slot Earlier, Slot Later) _proposed;
    private bool _hasRoundEnded;
    private bool _hasTicked;
    private bool _hasFailed;

    public ulong Successor => successor;

    public Slot Base { get; } = loop.AppliedRing.Applied;

    public CopyPace Pace { get; } = new(options.LastSetBytes, stateBytes);

    /// <summary>About the size of the set that would follow now.</summary>
    public long NextBytes => _tracker.Bytes;

    public bool IsBroken => _hasFailed || _tracker.IsBroken || replica.Promised != _ballot;

    /// <summary>
    /// Whether the next set would have a key that only a snapshot can carry. A set converts a key in one turn. If that blocks a shard, its
    /// replicas count as down, and the copy would begin again and again.
    /// </summary>
    public bool MeetsHugeKey => _writers.Count == 0 && (_hasRoundEnded || Pace.IsClose) && _tracker.LargestKeyBytes > HugeKeyBytes;

    /// <summary>Whether a set has had a key that may do the same on a slow machine.</summary>
    public bool HasSentLargeKey { get; private set; }

    private long HugeKeyBytes => Math.Max(SetsPerHugeKey * options.LastSetBytes, LeastHugeKeyBytes);

    private bool HasRoom => _proposed.Earlier <= replica.Decided;

    private int PieceBytes => (int)Math.Min(options.SnapshotBytesPerTurn, Math.Max(options.LastSetBytes / 4, LeastPieceBytes));

    public void Tick()
    {
        Pace.Tick();
        _hasTicked = true;
    }

    /// <param name="reached">The slot whose state a majority holds in the other build.</param>
    /// <param name="outputs">Told of a further round.</param>
    public void Follow(Slot reached, GroupOutputs outputs)
    {
        if (!_hasRoundEnded && _writers.Count == 0 && reached >= _tracker.Since)
        {
            Pace.EndRound(_tracker.Bytes, _tracker.Records);
            _hasRoundEnded = true;
            outputs.CopyRound = Pace.IsClose ? null : new CopyRound(_tracker.Records, _tracker.Bytes, Pace.SlowsWriters);
        }
    }

    /// <summary>Begins the next set if it is due, and proposes pieces.</summary>
    public void Send(bool isPaused, Moment now, GroupOutputs outputs)
    {
        bool isDue = _writers.Count == 0 && loop.LastWork > _tracker.Since && loop.AppliedLog.IsBetweenBatches
            && (isPaused ? loop.AppliedRing.Applied == replica.Last : _hasRoundEnded && (_hasTicked || !Pace.IsClose));
        if ((!isDue && (_writers.Count == 0 || !HasRoom)) || outputs.Defer())
        {
            return;
        }

        if (isDue)
        {
            HasSentLargeKey |= _tracker.LargestKeyBytes > HugeKeyBytes / 4;
            (_writers, _pieces, _hasRoundEnded, _hasTicked) = (_tracker.Cut(), 0, false, false);
        }

        while (_writers.Count > 0 && HasRoom && !_hasFailed)
        {
            Propose(_writers.Peek(), now, outputs);
        }
    }

    public void Dispose()
    {
        Array.ForEach([.. _writers], static writer => writer.Dispose());
        _tracker.Dispose();
    }

    private void Propose(ChangeSetWriter writer, Moment now, GroupOutputs outputs)
    {
        Invariant.Require(Base <= writer.From && writer.To <= loop.AppliedRing.Applied, $"changes from {writer.From} to {writer.To}, base {Base}");
        ReadOnlyMemory<byte> bytes = writer.Next(PieceBytes);
        var piece = new SetPiece(writer.From, writer.To, _pieces++, writer.IsDone && _writers.Count == 1, bytes);
        _hasFailed = writer.Failure is not null || !proposer.ProposeAlone(piece.ToEntry(), now, outputs);
        _proposed = (_proposed.Later, replica.Last);
        if (writer.IsDone)
        {
            _writers.Dequeue().Dispose();
        }
    }
}
