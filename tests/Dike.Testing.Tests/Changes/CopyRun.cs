using Dike.Node.Replicated;
using Dike.Paxos;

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
    private readonly Func<MachineType> _createTarget;
    private readonly AppliedRing _source;

    // It gives the snapshots, so that they export no key of the source.
    private readonly AppliedRing _twin;
    private readonly List<RestoredState> _copies = [];

    // Copies that have left the sets, and apply the log themselves.
    private readonly List<AppliedRing> _followers = [];
    private ChangeTracker? _tracker;
    private (ChangeSetWriter Writer, SnapshotContent Expected, List<byte> Bytes)? _set;
    private SnapshotWriter? _sideSnapshot;

    /// <param name="log">The log.</param>
    /// <param name="seed">Also decides whether the source has its keys on disk.</param>
    /// <param name="createTarget">The build of the copies, if that is another one.</param>
    public CopyRun(RecordedLog log, int seed, Func<MachineType>? createTarget = null)
    {
        _log = log;
        _random = new DeterministicRandom((ulong)seed, (ulong)log.Group);
        _createTarget = createTarget ?? log.CreateType;
        MachineType own = seed % 2 == 0 ? log.CreateType() : RecordedLog.OnDisk(log.CreateType());
        own.Cache.EvictsNow = () => _random.Next(4) == 0;
        _source = log.CreateApplier(own);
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
                applier.Apply(batch, [], new ApplyOutputs());
            }

            Step(isLast: batch.Last == _log.Batches[^1].Last);
        }

        Assert.All(_followers.Append(_source), one => Assert.Equal(Outcome(_twin), Outcome(one)));
        return this;

        static (UInt128, UInt128) Outcome(AppliedRing applier) => (applier.Chain.Value, StateHash.Compute(applier));
    }

    private void Step(bool isLast)
    {
        if (_tracker is not { IsBroken: false })
        {
            _tracker?.Dispose();
            _set?.Writer.Dispose();
            _set = null;
            _copies.Clear();
            _tracker = new ChangeTracker(_source);
        }

        if (_copies.Count == 0 || (_copies.Count < MostCopies && _random.Next(3) == 0))
        {
            _copies.Add(Copies.Load(Copies.Save(_twin), _log.Group, CreateTarget(isOnDisk: _random.Next(2) == 0)));
        }

        SnapshotAside();
        if (_set is null && (isLast || _random.Next(5) == 0))
        {
            _set = (_tracker.Cut(), Copies.Save(_twin), []);
        }

        if (_set is var (writer, expected, bytes) && (isLast || _random.Next(3) > 0))
        {
            bytes.AddRange(writer.Next(isLast ? int.MaxValue : 1 << _random.Next(4, 16)).Span);
            Assert.Null(writer.Failure);
            if (writer.IsDone)
            {
                _set = null;
                ApplyToAll([.. bytes], writer.To, expected);
            }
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

    private MachineType CreateTarget(bool isOnDisk) => isOnDisk ? RecordedLog.OnDisk(_createTarget()) : _createTarget();

    private void ApplyToAll(byte[] set, Slot to, SnapshotContent expected)
    {
        foreach (RestoredState copy in _copies.Where(copy => copy.Slot <= to).ToArray())
        {
            _copies.Remove(copy);
            RestoredState state = Apply(set, copy);
            AppliedRing actual = Adopt(state);
            AppliedRing direct = Adopt(Copies.Load(expected, _log.Group, CreateTarget(copy.Tables.Type.Disk is not null)));
            Assert.Equal((null, null), (direct.Tables.Revision.Refusal, actual.Tables.Revision.Refusal));
            Assert.Equal(Copies.Describe(direct), Copies.Describe(actual));
            Seen.UnionWith(Copies.KindsIn(set));
            Seen.UnionWith(state.Tables.Events.Trimmed > 0 ? ["-Events"] : []);
            Seen.UnionWith(from kind in RecordTable.Kinds where state.Tables.Revision.Dropped.CountOf(kind.Section) > 0 select $"!{kind.Section}");
            if (_random.Next(4) > 0)
            {
                _copies.Add(state);
            }
            else if (_followers.Count < MostCopies && state.Tables.Revision is { IsForeign: false, Current: not null })
            {
                Follow(actual);
            }
        }
    }

    private RestoredState Apply(byte[] set, RestoredState copy)
    {
        var reader = new ChangeSetReader(copy.Tables, _log.Group, copy.Slot);
        foreach (byte[] piece in set.Chunk(1 + _random.Next(1 << _random.Next(12))))
        {
            Assert.False(reader.IsComplete);
            reader.Add(piece);
        }

        return reader.End();
    }

    private AppliedRing Adopt(RestoredState state)
    {
        AppliedRing applier = _log.CreateApplier(state.Tables.Type);
        applier.Restore(state);
        return applier;
    }

    private void Follow(AppliedRing copy)
    {
        foreach (EntryBatch batch in _log.Batches.Where(batch => batch.First > copy.Applied && batch.Last <= _twin.Applied))
        {
            copy.Apply(batch, [], new ApplyOutputs());
        }

        _followers.Add(copy);
    }
}
