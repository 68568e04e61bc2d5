using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Testing.Tests.Changes;

/// <summary>
/// Applies a recorded log, cuts change sets at random slots, and writes them in random pieces while the log continues. Copies start from
/// snapshots of random slots, in memory or on disk. After each set, a copy must equal a snapshot of the set's last slot that is loaded directly.
/// </summary>
#pragma warning disable CA1001 // The tracker goes with its tables.
internal sealed class CopyRun
#pragma warning restore CA1001
{
    private const int MostCopies = 3;

    private readonly RecordedLog _log;
    private readonly DeterministicRandom _random;
    private readonly Func<MachineType>? _createTarget;
    private readonly AppliedRing _source;

    // It gives the snapshots, so that they export no key of the source.
    private readonly AppliedRing _twin;
    private readonly List<RestoredState> _copies = [];

    // Copies that have left the sets, and apply the log themselves.
    private readonly List<AppliedRing> _followers = [];
    private LogTracker? _tracker;

    // The writers that have not ended, and the set of each table so far.
    private (Queue<ChangeSetWriter> Writers, SnapshotContent Expected, List<List<byte>> Sets)? _cut;
    private SnapshotWriter? _sideSnapshot;

    /// <param name="log">The log.</param>
    /// <param name="seed">Also decides whether the source has its keys on disk.</param>
    /// <param name="createTarget">The build of the copies, if that is another one.</param>
    public CopyRun(RecordedLog log, int seed, Func<MachineType>? createTarget = null)
    {
        _log = log;
        _random = new DeterministicRandom((ulong)seed, (ulong)log.Group);
        _createTarget = createTarget;
        _source = log.CreateApplier(log.CreateType(isOnDisk: seed % 2 != 0, evictsNow: () => _random.Next(4) == 0));
        _twin = log.CreateApplier(log.CreateType());
    }

    /// <summary>What the applied sets had, as <see cref="Copies.KindsIn"/> names it, and with "!" what was dropped.</summary>
    public HashSet<string> Seen { get; } = [];

    public CopyRun Run()
    {
        foreach (EntryBatch batch in _log.Batches)
        {
            foreach (AppliedRing applier in _followers.Append(_source).Append(_twin))
            {
                applier.AppliedLog.Apply(batch, [], new ApplyOutputs());
            }

            Step(isLast: batch.Last == _log.Batches[^1].Last);
        }

        Assert.All(_followers.Append(_source), one => Assert.Equal(Outcome(_twin), Outcome(one)));
        return this;

        static (UInt128, UInt128) Outcome(AppliedRing applier) => (applier.Chain.Value, applier.ComputeHash());
    }

    private void Step(bool isLast)
    {
        if (_tracker is not { IsBroken: false })
        {
            _tracker?.Dispose();
            _cut?.Writers.ToList().ForEach(writer => writer.Dispose());
            _cut = null;
            _copies.Clear();
            _tracker = new LogTracker(_source.Rings);
        }

        if (_copies.Count == 0 || (_copies.Count < MostCopies && _random.Next(3) == 0))
        {
            _copies.Add(Copies.Load(Copies.Save(_twin), _log.Group, CreateTarget(isOnDisk: _random.Next(2) == 0)));
        }

        SnapshotAside();
        if (_cut is null && (isLast || _random.Next(5) == 0))
        {
            _cut = (_tracker.Cut(), Copies.Save(_twin), [[]]);
        }

        while (_cut is var (writers, expected, sets) && (isLast || _random.Next(3) > 0))
        {
            ChangeSetWriter writer = writers.Peek();
            sets[^1].AddRange(writer.Next(isLast ? int.MaxValue : 1 << _random.Next(4, 16)).Span);
            Assert.Null(writer.Failure);
            if (!writer.IsDone)
            {
                break;
            }

            writers.Dequeue();
            if (writers.Count > 0)
            {
                sets.Add([]);
                continue;
            }

            _cut = null;
            ApplyToAll([.. sets.Select(set => set.ToArray())], writer.To, expected);
        }
    }

    /// <summary>The source's own snapshots export keys too, and freeze its records on disk.</summary>
    private void SnapshotAside()
    {
        _sideSnapshot ??= _random.Next(20) == 0 ? new SnapshotWriter(_source, _log.Group, _source.Contract.Name, 0, 1 << 10) : null;
        _sideSnapshot?.Continue(200);
        if (_sideSnapshot is { IsDone: true })
        {
            _sideSnapshot.Frozen?.Release();
            _sideSnapshot = null;
        }
    }

    private MachineType CreateTarget(bool isOnDisk) => _log.CreateType(isOnDisk, _createTarget?.Invoke());

    private void ApplyToAll(byte[][] sets, Slot to, SnapshotContent expected)
    {
        foreach (RestoredState copy in _copies.Where(copy => copy.Slot <= to).ToArray())
        {
            _copies.Remove(copy);
            RestoredState state = Apply(sets, copy);
            AppliedRing actual = Adopt(state);
            AppliedRing direct = Adopt(Copies.Load(expected, _log.Group, CreateTarget(copy.Tables.Type.Disk is not null)));
            Assert.All(direct.Rings.All.Concat(actual.Rings.All), ring => Assert.Null(ring.Tables.Revision.Refusal));
            Assert.Equal(Copies.Describe(direct), Copies.Describe(actual));
            Seen.UnionWith(sets.SelectMany(Copies.KindsIn));
            Seen.UnionWith(state.Tables.All.SelectMany(Losses));
            if (_random.Next(4) > 0)
            {
                _copies.Add(state);
            }
            else if (_followers.Count < MostCopies && state.Tables.Revision.Current is not null && !state.Tables.All.Any(IsForeign))
            {
                Follow(actual);
            }
        }
    }

    private static bool IsForeign(RecordTable tables) => tables.Revision.IsForeign;

    private static IEnumerable<string> Losses(RecordTable tables) =>
    [
        .. tables.Events.Trimmed > 0 ? ["-Events"] : Array.Empty<string>(),
        .. from kind in RecordKinds.All where tables.Revision.Dropped.CountOf(kind.Section) > 0 select $"!{kind.Section}",
    ];

    private RestoredState Apply(byte[][] sets, RestoredState copy)
    {
        var reader = new LogSetReader(copy.Tables, copy.Slot);
        byte[][] pieces = [.. sets.SelectMany(set => set.Chunk(1 + _random.Next(1 << _random.Next(12))))];
        foreach (byte[] piece in pieces)
        {
            if (piece == pieces[^1])
            {
                Assert.Throws<InvalidFrameException>(reader.End);
            }

            reader.Add(piece);
        }

        return reader.End();
    }

    private AppliedRing Adopt(RestoredState state)
    {
        AppliedRing applier = _log.CreateApplier(state.Tables.Type);
        applier.AppliedLog.Restore(state);
        return applier;
    }

    private void Follow(AppliedRing copy)
    {
        foreach (EntryBatch batch in _log.Batches.Where(batch => batch.First > copy.Applied && batch.Last <= _twin.Applied))
        {
            copy.AppliedLog.Apply(batch, [], new ApplyOutputs());
        }

        _followers.Add(copy);
    }
}
