using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Collects the sections that a change set starts with, so that they are checked before any table changes.</summary>
internal sealed class ChangeSetHead
{
    private static readonly SnapshotSection[] Order =
    [
        SnapshotSection.Header, SnapshotSection.Version, SnapshotSection.Chain, SnapshotSection.Skipped,
        .. ChangeSetFormat.WholeKinds.Select(kind => kind.Section), SnapshotSection.Since,
    ];

    private readonly List<byte[]>[] _items = [.. Order.Select(_ => new List<byte[]>())];
    private int _position = -1;

    public bool IsComplete => _items[^1].Count > 0;

    public IReadOnlyList<byte[]> this[SnapshotSection section] => _items[Array.IndexOf(Order, section)];

    /// <exception cref="InvalidFrameException">The section cannot come next.</exception>
    public void Begin(SnapshotSection section, int items)
    {
        _position = Array.IndexOf(Order, section, _position + 1);
        if (_position < 0 || (section == SnapshotSection.Since && items != 1))
        {
            throw new InvalidFrameException($"section {section} with {items} items is out of place in the head of a change set");
        }
    }

    public void Add(ReadOnlySpan<byte> item) => _items[_position].Add(item.ToArray());

    /// <summary>What the tables will be when the set is applied.</summary>
    /// <param name="tables">The tables.</param>
    /// <param name="group">Their group.</param>
    /// <param name="held">Their slot, if it is known.</param>
    /// <exception cref="InvalidFrameException">The set is not for them.</exception>
    public RestoredState Read(RecordTable tables, int group, Slot? held)
    {
        var header = ContentHeader.Read(Single(SnapshotSection.Header));
        var to = new Slot(header.Slot);
        var from = new Slot(ReadNumber(Single(SnapshotSection.Since)));
        byte[] versions = Single(SnapshotSection.Version);
        (int version, int level) =
            ContentStart.ReadVersion(versions, versions.Length == sizeof(int) ? ContentFormat.WithoutLevel : ContentFormat.Whole);
        Slot[] skipped = [.. this[SnapshotSection.Skipped].Select(item => new Slot(ReadNumber(item)))];
        string machine = tables.Type.Contract.Name;
        string? fault = MemberFormat.TryRead(header.Members, out ImmutableArray<Member> members);
        fault ??= header.Group != group ? $"it is of group {header.Group}, expected {group}"
            : header.Machine != machine ? $"it is of machine {header.Machine}, expected {machine}"
            : from < Slot.None || from > to || held < from || held > to ? $"it leads from slot {from} to {to}, and the state is of slot {held}"
            : header.LogTime < 0 || header.BytesSinceDue < 0 ? $"log time {header.LogTime}, {header.BytesSinceDue} bytes since a snapshot was due"
            : !Array.TrueForAll(skipped, slot => slot >= Slot.First && slot <= to) ? "it names a skipped slot that it does not have"
            : level != tables.Level ? $"it is of feature level {level}, expected {tables.Level}"
            : !HasRevisionOf(tables, to) ? "it is of another revision"
            : null;
        UInt128 chain = ContentStart.ReadChain(Single(SnapshotSection.Chain));
        return fault is null
            ? new RestoredState(to, new(header.Configuration, members), header.LogTime, header.BytesSinceDue, version, chain, skipped, tables, null)
            : throw new InvalidFrameException($"the change set cannot be applied: {fault}");
    }

    private static long ReadNumber(byte[] item) => Payloads.Decode(item, static (ref reader) => reader.Int64());

    private bool HasRevisionOf(RecordTable tables, Slot to)
    {
        var own = new RecordTable(tables.Type);
        new RevisionRecord().Replace(own, this[SnapshotSection.Revision], to);
        return (own.Revision.Current, own.Revision.Since) == (tables.Revision.Current, tables.Revision.Since);
    }

    private byte[] Single(SnapshotSection section) =>
        this[section] is [var item] ? item : throw new InvalidFrameException($"section {section} has {this[section].Count} items, expected 1");
}
