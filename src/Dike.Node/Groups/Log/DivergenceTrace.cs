using System.Collections.Immutable;
using Dike.Node.Groups.Divergence;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Poison;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Finds the command or the ring at which this replica first differs from another member. It only gives words to the
/// <see cref="DivergenceWatch"/>, which decides. Owned by the <see cref="ApplyLoop"/>.
/// </summary>
/// <remarks>It keeps the batches that are not compared yet, because a snapshot cuts the log before the others have told of theirs.</remarks>
internal sealed class DivergenceTrace(AppliedLog log, DivergenceWatch watch)
{
    private const int MostCalls = 3;

    private readonly Queue<EntryBatch> _batches = new();
    private readonly Dictionary<ReplicaId, Peer> _peers = [];
    private readonly int _mostBytes = log.Rings.IsShared ? 1 << 20 : 128 << 10;
    private TrailReport? _last;
    private Slot _told;
    private long _bytes;

    public void NoteApplied(EntryBatch batch)
    {
        if (batch.Kind == EntryKind.Commands && !SetPiece.IsIn(batch) && watch.HasOthers)
        {
            _batches.Enqueue(batch);
            _bytes += batch.Payload.Length;
            DropBatches(log.Trail.Marks.Before);
        }
    }

    /// <summary>This replica has passed a checkpoint.</summary>
    public void Tell(Slot slot, GroupOutputs outputs)
    {
        bool isKnown = log.Own.Tables.Level >= FeatureLevels.Trails;
        ImmutableArray<(int Group, uint Hash)> rings = log.Trail.States.Slot == slot ? log.Trail.States.Rings : [];
        _last = isKnown ? new TrailReport(slot, [.. log.Trail.Marks.Between(_told, slot)], rings) : null;
        _told = slot > _told ? slot : _told;
        Repeat(outputs);
        Compare();
    }

    /// <summary>Sends the last report.</summary>
    public void Repeat(GroupOutputs outputs)
    {
        if (_last is { } report)
        {
            outputs.GroupSends.AddRange(watch.Others.Select(member => (member, (GroupMessage)report)));
        }
    }

    /// <summary>A member has come back. It has missed reports, or replays slots that were compared with its last run.</summary>
    public void Retell(ReplicaId member, GroupOutputs outputs)
    {
        if (_last is { } report)
        {
            outputs.GroupSends.Add((member, report with { Marks = [.. log.Trail.Marks.Between(Slot.None, report.Slot)] }));
        }
    }

    public void Receive(ReplicaId from, TrailReport report)
    {
        if (!watch.IsOther(from))
        {
            return;
        }

        Peer peer = _peers.GetValueOrDefault(from) ?? (_peers[from] = new Peer());
        for (int index = 0; index < report.Marks.Length; index++)
        {
            peer.Marks.Add(new Slot(report.Slot.Value - report.Marks.Length + 1 + index), report.Marks[index]);
        }

        peer.States = report.Rings.IsEmpty ? peer.States : report;
        Compare();
    }

    /// <inheritdoc cref="DivergenceWatch.Explain"/>
    public string Explain(ReplicaId member) => _peers.TryGetValue(member, out Peer? peer) ? peer.Command + peer.Ring : "";

    /// <summary>A member is down, and may come back repaired.</summary>
    public void Forget(ReplicaId member) => _peers.Remove(member);

    /// <summary>The state was replaced, or a skip or a deploy lets the members rightly differ.</summary>
    public void Forget()
    {
        _peers.Clear();
        log.Trail.Marks.DropThrough(log.Applied);
        log.Trail.DropHeld(log.Applied);
        DropBatches(log.Applied);
    }

    private void Compare()
    {
        Slot compared = _told;
        foreach (ReplicaId member in _last is null ? [] : watch.Others)
        {
            Peer peer = _peers.GetValueOrDefault(member) ?? (_peers[member] = new Peer());
            Slot through = peer.Marks.Last < _told ? peer.Marks.Last : _told;
            peer.Command ??= FindCommand(peer.Marks, through);
            peer.Marks.DropThrough(through);
            if (peer.States?.Slot == log.Trail.States.Slot)
            {
                peer.Ring = FindRing(peer.States);
                peer.States = null;
            }

            compared = through < compared ? through : compared;
        }

        log.Trail.DropHeld(compared);
        DropBatches(compared);
    }

    private string? FindCommand(SlotMarks theirs, Slot through)
    {
        Slot after = theirs.Before > log.Trail.Marks.Before ? theirs.Before : log.Trail.Marks.Before;
        ReadOnlySpan<ushort> own = log.Trail.Marks.Between(after, through);
        int equal = own.CommonPrefixLength(theirs.Between(after, through));
        Slot slot = after + equal + 1;
        if (equal == own.Length || !watch.Compares(slot))
        {
            return null;
        }

        EntryBatch? batch = _batches.FirstOrDefault(one => one.First <= slot && slot <= one.Last);
        string? call = batch is null ? null : Describe(batch, slot, SlotText.EntryAt(batch, slot));
        return $" The first command that came to something else is in slot {slot}{(call is null ? "" : $": {call}")}.";
    }

    private string? FindRing(TrailReport theirs)
    {
        IEnumerable<int> groups = log.Trail.States.Rings.Except(theirs.Rings).Select(one => one.Group);
        if (groups.Select(group => group == 0 ? log.Own : log.Rings.OfGroup(group)).OfType<AppliedRing>().FirstOrDefault() is not { } ring)
        {
            return null;
        }

        string[] calls = [.. _batches.Where(batch => batch.Last <= theirs.Slot && log.Rings.Of(batch) == ring).Reverse().SelectMany(CallsIn)
            .Take(MostCalls)];
        return $" The state of {ring.Contract.Name} differs, in ring '{ring.Description.Ring}'."
            + (calls.Length > 0 ? $" Its last calls: {string.Join("; ", calls)}." : "");
    }

    private IEnumerable<string> CallsIn(EntryBatch batch) =>
        BatchCodec.Decode(batch.Payload).Entries.Select((entry, index) => Describe(batch, batch.First + index, entry)).Reverse().OfType<string>();

    private string? Describe(EntryBatch batch, Slot slot, LogEntry? entry)
    {
        AppliedRing ring = log.Rings.Of(batch);
        return log.Trail.FindHeld(slot) is var (method, key) ? new HandlerCall(ring.Description, ring.Contract, method, key, slot).Describe()
            : entry is { Kind: LogEntryKind.Command } ? SlotText.Describe(entry, ring)
            : null;
    }

    private void DropBatches(Slot through)
    {
        while (_batches.TryPeek(out EntryBatch? first) && (first.Last <= through || _bytes > _mostBytes))
        {
            _bytes -= _batches.Dequeue().Payload.Length;
        }
    }

    private sealed class Peer
    {
        public SlotMarks Marks { get; } = new();

        /// <summary>Its last report with the hashes of rings, until that is compared.</summary>
        public TrailReport? States { get; set; }

        public string? Command { get; set; }

        public string? Ring { get; set; }
    }
}
