using System.Globalization;
using System.IO.Hashing;
using Dike.Node.Groups;
using Dike.Paxos;

namespace Dike.Testing.Checkers;

/// <summary>
/// One replica under one id, from one start of its node to the next: how far it had decided, applied and led when it was last seen. Compares that with what is seen now and
/// tells the <see cref="AgreementChecker"/> the steps in between. Its owner asks after every turn of the node.
/// </summary>
internal sealed class ReplicaWatch
{
    private readonly AgreementChecker _agreement;
    private readonly SortedList<Slot, (string Hash, int Kind)> _snapshots = [];
    private ConfigurationId _configuration;
    private Slot _snapshot;
    private (Epoch? Epoch, long At) _lease;
    private (ReplicaRole Role, ConfigurationId Configuration) _place;

    /// <param name="agreement">Who is told.</param>
    /// <param name="replica">The replica.</param>
    /// <param name="before">The same replica under its id before, if its node has run on since.</param>
    /// <param name="core">The replica as it is after its first turn.</param>
    public ReplicaWatch(AgreementChecker agreement, ObservedReplica replica, ReplicaWatch? before, RingCore core)
    {
        _agreement = agreement;
        Replica = replica;

        // What it tells of first lies at the start of its log, not where it is by now; its state starts at the snapshot that the log starts behind.
        _configuration = before?._configuration ?? ConfigurationId.First;
        Decided = before?.Decided ?? Slot.None;
        Applied = before?.Applied ?? core.Log.Replica.Snapshot?.Slot ?? Slot.None;
    }

    public required Action<string> Fail { get; init; }

    public required Func<long> NowUs { get; init; }

    public Action<ReplicaRole, ConfigurationId>? OnPlaceChanged { get; init; }

    public Action? OnSteppedDown { get; init; }

    /// <summary>Gets each decided batch, with its hash.</summary>
    public Action<EntryBatch, ulong>? OnDecided { get; init; }

    public ObservedReplica Replica { get; }

    public Slot Decided { get; private set; }

    public Slot Applied { get; private set; }

    public Ballot? LeadsIn { get; private set; }

    /// <remarks>A restarted replica may release a payload in the turn that first shows it as decided. Its checksum stays.</remarks>
    public static ulong HashOf(EntryBatch batch) => batch.Print.Checksum ^ (((ulong)batch.Kind << 32) | (uint)batch.Count);

    /// <summary>A snapshot is durable. A fetched one is so before it is installed: what it holds is the replica's state only then.</summary>
    public void Keep(Slot slot, IEnumerable<ReadOnlyMemory<byte>> blocks)
    {
        var hash = new XxHash3();
        foreach (ReadOnlyMemory<byte> block in blocks)
        {
            hash.Append(block.Span);
        }

        _snapshots[slot] = (hash.GetCurrentHashAsUInt64().ToString("x16", CultureInfo.InvariantCulture), 0);
        TellSnapshots();
    }

    /// <summary>Tells the hash by which the log names its snapshot, for an owner that does not see the blocks.</summary>
    public void FollowSnapshot(RingCore core)
    {
        // Each founder of a split's child has cut its own change sets, so their bytes say nothing about each other.
        if (core.Log.Replica.Snapshot is { } snapshot && snapshot.Slot != _snapshot
            && core.Log.Snapshots.Format != Node.Replicated.ContentFormat.WithChanges)
        {
            // Replicas in memory and on disk write other bytes for one state.
            int kind = core.Log.Snapshots.Format < Node.Replicated.ContentFormat.Head ? 0 : core.Log.Snapshots.Format;
            _snapshots[_snapshot = snapshot.Slot] = (snapshot.ContentHash.ToString("x32", CultureInfo.InvariantCulture), kind);
            TellSnapshots();
        }
    }

    /// <summary>Notes for readers of the trace what it is now: whether it votes, in which configuration, under which id.</summary>
    public void FollowPlace(RingCore core)
    {
        (ReplicaRole Role, ConfigurationId Configuration) place = (core.Log.Members.Role, core.Log.Members.Configuration);
        if (place != _place)
        {
            _place = place;
            OnPlaceChanged?.Invoke(place.Role, place.Configuration);
        }
    }

    /// <summary>Tells what it has decided since, and by which snapshots it has skipped anything.</summary>
    public void FollowLog(RingCore core)
    {
        if (LeadsIn is not null && core.Log.LeadsIn is null)
        {
            OnSteppedDown?.Invoke();
        }

        LeadsIn = core.Log.LeadsIn;
        ConfigurationId configuration = _configuration;
        while (Decided < core.Log.Replica.Decided)
        {
            if (core.Log.Replica.BatchAt(Decided + 1) is not { } batch)
            {
                if (core.Log.Replica.Snapshot is not { } snapshot || snapshot.Slot <= Decided)
                {
                    Fail(string.Create(CultureInfo.InvariantCulture, $"{Replica}: slot {Decided + 1} is decided and neither in the log nor in a snapshot."));
                    return;
                }

                configuration = snapshot.Configuration.CompareTo(configuration) > 0 ? snapshot.Configuration : configuration;
                Skip(snapshot.Slot);
                continue;
            }

            Decided = batch.Last;
            Tell(configuration, batch);
            if (batch.Kind == EntryKind.StopSign && StopSign.Of(batch).Next is var next && next.CompareTo(configuration) > 0)
            {
                configuration = next;
            }
        }

        _configuration = core.Log.Members.Configuration;
        if (core.Log.Members.Role == ReplicaRole.Voter && configuration.CompareTo(_configuration) > 0)
        {
            Fail(string.Create(
                CultureInfo.InvariantCulture, $"{Replica}: it votes in configuration {_configuration} although it has decided the stop-sign that leads to {configuration}."));
        }
    }

    /// <summary>Tells how far it has applied since, and what all of it came to.</summary>
    public void FollowState(RingCore core)
    {
        _configuration = core.Log.Members.Configuration;
        if (core.AppliedRing.Applied == Applied || core.Log.Deploy.IsCrossing)
        {
            return;
        }

        if (core.AppliedRing.Applied < Applied || core.AppliedRing.Applied > core.Log.Replica.Decided)
        {
            Fail(string.Create(
                CultureInfo.InvariantCulture,
                $"{Replica}: it has applied through slot {core.AppliedRing.Applied}, before it was {Applied}; "
                + $"decided is {core.Log.Replica.Decided}."));
            return;
        }

        UInt128 chain = core.View.Chain;
        _agreement.Applied(Replica, Applied + 1, (int)(core.AppliedRing.Applied.Value - Applied.Value), (ulong)(chain ^ (chain >> 64)));
        Applied = core.AppliedRing.Applied;
        TellSnapshots();
    }

    /// <summary>Tells that it could have served a read under a lease in the turn that has just ended, if it could.</summary>
    public void FollowLease(RingCore core, long nowMs)
    {
        if (core.Log.LeadsIn is { } ballot && core.View is { HoldsLease: true } view && view.SteppedAtMs == nowMs)
        {
            // Held at two turns in one epoch, it was nobody else's in between: a higher epoch would have ended this one, and a lower one's lease was over before.
            var epoch = new Epoch(core.Log.Members.Configuration, ballot);
            long since = _lease.Epoch == epoch ? _lease.At : NowUs();
            _lease = (epoch, NowUs());
            _agreement.LeaseServed(Replica.Group, Replica.Node, since, NowUs());
        }
    }

    /// <summary>It was brought to a slot by a snapshot, now or before it started; others have told what was decided before.</summary>
    private void Skip(Slot slot)
    {
        Decided = slot;
        if (slot > Applied)
        {
            Applied = slot;
            _agreement.Installed(Replica, slot);
            TellSnapshots();
        }
    }

    private void Tell(ConfigurationId configuration, EntryBatch batch)
    {
        ulong hash = HashOf(batch);
        _agreement.Decided(Replica, configuration, new ObservedBatch(batch.First, batch.Count, hash, batch.Kind == EntryKind.StopSign));
        OnDecided?.Invoke(batch, hash);
    }

    private void TellSnapshots()
    {
        while (_snapshots.Count > 0 && _snapshots.GetKeyAtIndex(0) is var slot && slot <= Applied)
        {
            _agreement.SnapshotHashed(Replica, slot, _snapshots[slot].Hash, _snapshots[slot].Kind);
            _snapshots.RemoveAt(0);
        }
    }
}
