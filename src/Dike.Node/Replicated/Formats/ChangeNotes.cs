using System.Buffers;
using System.Buffers.Binary;
using Dike.Node.Packed;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The last change of each record since a cut, as an item of a change set. Records are encoded when they change, so a cut copies nothing, and
/// later commands cannot touch them. States are too costly for that; see <see cref="ChangedKeys"/>.
/// </summary>
internal sealed class ChangeNotes
{
    /// <summary>The head of a section and the length of its item.</summary>
    public const int FramingBytes = sizeof(ushort) + sizeof(uint) + sizeof(uint);

    private const int NameBytes = sizeof(ushort) + (3 * sizeof(long));

    // From the kind and id of a record to the section of its item, and the item. So sessions come before their releases.
    private readonly PackedMap _items = new();
    private readonly ArrayBufferWriter<byte> _item = new();

    public int Count => _items.Count;

    /// <summary>What they take in a change set.</summary>
    public long Bytes => _items.ValueBytes + ((long)_items.Count * (FramingBytes - sizeof(ushort)));

    /// <returns>Takes the fields of the record.</returns>
    public WireWriter BeginPut(SnapshotSection section)
    {
        _item.ResetWrittenCount();
        var writer = new WireWriter(_item);
        writer.UInt16((ushort)section);
        return writer;
    }

    public void EndPut(SnapshotSection kind, RecordId id) => _items.Put(NameOf(kind, id, stackalloc byte[NameBytes]), _item.WrittenSpan);

    public void Note(Removal removal)
    {
        removal.Write(BeginPut(SnapshotSection.Removals));
        EndPut(removal.Section, removal.Id);
    }

    /// <summary>Drops the note of a record whose removal the head of a change set tells.</summary>
    public void Forget(SnapshotSection kind, RecordId id) => _items.Remove(NameOf(kind, id, stackalloc byte[NameBytes]));

    /// <summary>Each step writes one item. Nothing may be noted meanwhile.</summary>
    public IEnumerable<bool> Write(ContentWriter content)
    {
        foreach (PackedRecord note in _items.From([]))
        {
            content.Section((SnapshotSection)BinaryPrimitives.ReadUInt16LittleEndian(note.Value.Span), 1);
            content.Copy(note.Value.Span[sizeof(ushort)..]);
            yield return true;
        }
    }

    private static Span<byte> NameOf(SnapshotSection kind, RecordId id, Span<byte> name)
    {
        BinaryPrimitives.WriteUInt16BigEndian(name, (ushort)kind);
        Span<byte> numbers = name[sizeof(ushort)..];
        BinaryPrimitives.WriteInt64BigEndian(numbers, id.First);
        BinaryPrimitives.WriteInt64BigEndian(numbers[sizeof(long)..], id.Second);
        BinaryPrimitives.WriteInt64BigEndian(numbers[^sizeof(long)..], id.Third);
        return name;
    }
}
