using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>
/// The rings of an <see cref="AppliedLog"/>. A log of its own has just its ring. A shared log has those that have joined it, and one entry may
/// change several of them: see <see cref="AppliedRing.Join"/>.
/// </summary>
internal sealed class LogRings
{
    private readonly Holder _self;
    private readonly IHandlerNotes? _notes;
    private readonly List<AppliedRing> _hosted = [];

    // Also those that have yet to join. A ring keeps its applier when the state is replaced, because its callers and jobs hold on to that.
    private readonly Dictionary<int, AppliedRing> _known = [];

    public LogRings(LogProgress log, GroupDescription description, MachineType type, Holder self, IHandlerNotes? notes)
    {
        _self = self;
        _notes = notes;
        Batch = new CurrentBatch(log);
        Own = new AppliedRing(log, this, description, ring: null, RecordTable.Of(type, description.Group.Value), self, notes);
    }

    /// <summary>That of the log's own group.</summary>
    public AppliedRing Own { get; }

    public CurrentBatch Batch { get; }

    public bool IsShared => Own.Type is SharedLogType;

    /// <summary>The rings that have joined, in that order. Dormant ones are among them.</summary>
    public IReadOnlyList<AppliedRing> Hosted => _hosted;

    public IEnumerable<AppliedRing> All => _hosted.Prepend(Own);

    /// <summary>The ring by which texts name the log. Operators and tools know only rings, and an order for one reaches its log.</summary>
    public AppliedRing Named => _hosted.Count > 0 ? _hosted[0] : Own;

    /// <summary>Grows whenever a ring joins or leaves. Not replicated.</summary>
    public int Changes { get; private set; }

    /// <summary>The groups of the <see cref="Hosted"/> rings, for other threads.</summary>
    public ImmutableArray<int> Groups { get; private set; } = [];

    /// <summary>A snapshot before this slot may have a ring that has left while this process ran. Not replicated.</summary>
    public Slot LastLeave { get; private set; }

    /// <summary>The ring that has the machine's name, or null if it is in another log or <see cref="AppliedRing.IsAway"/>.</summary>
    public AppliedRing? OfMachine(string machine)
    {
        if (!IsShared)
        {
            return Own.Contract.Name == machine ? Own : null;
        }

        return OfRing(machine) is { } ring && ring.Contract.Name == machine ? ring : null;
    }

    /// <summary>Null if the ring is in another log or <see cref="AppliedRing.IsAway"/>. A split ring has only one of its partitions here.</summary>
    public AppliedRing? OfRing(string name)
    {
        foreach (AppliedRing ring in _hosted)
        {
            if (ring.Description.Ring == name && !ring.IsAway)
            {
                return ring;
            }
        }

        return !IsShared && Own.Description.Ring == name ? Own : null;
    }

    /// <summary>Null unless the group's ring has joined.</summary>
    public AppliedRing? OfGroup(int group) => _known.TryGetValue(group, out AppliedRing? ring) && ring.HasJoined ? ring : null;

    /// <summary>The ring that a batch is for, or null if that is not here.</summary>
    public AppliedRing? Of(in BatchHeader header) => header.Hosted is { } hosted ? OfGroup(hosted.Group) : Own;

    /// <summary>The same without decoding the batch. It gives the log's own group for a ring that is not here.</summary>
    public AppliedRing Of(EntryBatch batch) =>
        _hosted.Count > 0 && batch.Kind == EntryKind.Commands ? OfGroup(BatchCodec.HostedGroupOf(batch.Payload.Span)) ?? Own : Own;

    /// <summary>The applier of a ring, which <see cref="AppliedRing.IsAway"/> until it joins.</summary>
    public AppliedRing Expect(HostedRing ring)
    {
        if (!_known.TryGetValue(ring.Group, out AppliedRing? applier))
        {
            GroupDescription description = Own.Description with { Group = new GroupId(ring.Group), Ring = ring.Name };
            var tables = new RecordTable(((SharedLogType)Own.Type).Of(ring));
            _known.Add(ring.Group, applier = new AppliedRing(Own.Log, this, description, ring, tables, _self, _notes));
        }

        return applier;
    }

    /// <returns>Whether it has changed anything.</returns>
    public bool Apply(RingChange change, Slot slot)
    {
        Invariant.Require(IsShared, $"{change} in the log of ring '{Own.Description.Ring}'");
        AppliedRing? present = OfGroup(change.Ring.Group);
        if (change.Kind == RingChangeKind.Join && present is null)
        {
            RecordTable tables = Own.Tables.AddRing(change.Ring);
            Own.States.Applying = tables.States.Applying = slot;
            tables.RaiseLevel(Own.Tables.Level);
            Own.Tables.Revision.PassOn(tables.Revision, slot);
            AppliedRing ring = Add(tables);
            ring.Version.Raise(before: 0, change.Version, slot);
        }
        else if (change.Kind == RingChangeKind.Leave && present is not null)
        {
            Own.Tables.RemoveRing(present.Tables);
            Remove(present, slot);
        }
        else
        {
            return false;
        }

        FollowRevision();
        return true;
    }

    /// <summary>The log's tables are replaced, and so are those of its rings.</summary>
    /// <param name="rings">The new tables.</param>
    /// <param name="slot">The slot that they hold.</param>
    public void Replace(IEnumerable<RecordTable> rings, Slot slot)
    {
        RecordTable[] next = [.. rings];
        foreach (AppliedRing gone in _hosted.Where(ring => !Array.Exists(next, tables => tables.Ring!.Group == ring.Ring!.Group)).ToArray())
        {
            Remove(gone, slot);
        }

        _hosted.Clear();
        Array.ForEach(next, tables => Add(tables));
        FollowRevision();
    }

    /// <summary>The log's revision says which rings are dormant.</summary>
    public void FollowRevision()
    {
        foreach (AppliedRing ring in _hosted)
        {
            ring.IsDormant = ring.Type is AbsentMachine || Own.Tables.Revision.Current?.Find(ring.Contract.Name) is { IsDormant: true };
        }
    }

    private AppliedRing Add(RecordTable tables)
    {
        AppliedRing ring = Expect(tables.Ring!);
        ring.Adopt(tables);
        ring.HasJoined = true;
        _hosted.Add(ring);
        NoteChange();
        return ring;
    }

    private void Remove(AppliedRing ring, Slot slot)
    {
        _hosted.Remove(ring);
        ring.HasJoined = false;
        ring.Adopt(new RecordTable(ring.Type));
        LastLeave = slot;
        NoteChange();
    }

    private void NoteChange()
    {
        Changes++;
        Groups = [.. _hosted.Select(ring => ring.Ring!.Group)];
    }
}
