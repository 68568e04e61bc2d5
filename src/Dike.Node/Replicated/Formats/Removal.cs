using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>An item of <see cref="SnapshotSection.Removals"/>: a record that has gone.</summary>
/// <param name="Section">Its kind.</param>
/// <param name="Key">The key that it belonged to, or an empty one.</param>
/// <param name="Id">Its name. A state has only its key.</param>
internal readonly record struct Removal(SnapshotSection Section, string Key, RecordId Id)
{
    public static Removal Read(ref WireReader reader) =>
        new((SnapshotSection)reader.UInt16(), reader.String(KeyRing.MaxKeyBytes), RecordId.Read(ref reader));

    public void Write(WireWriter writer)
    {
        writer.UInt16((ushort)Section);
        writer.String(Key);
        Id.Write(writer);
    }
}
