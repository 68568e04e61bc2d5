using System.Buffers.Binary;

namespace Dike.Storage.Files;

/// <summary>
/// The document that names the journal and its segments, so that a missing file is noticed: a segment counts from the moment it is named here.
/// Written when the journal is made, whenever a segment was added, before one that nobody needs is given up, and at a planned stop.
/// </summary>
/// <param name="JournalId">The journal.</param>
/// <param name="First">The number of the first segment.</param>
/// <param name="Last">The number of the last segment, in use or prepared.</param>
/// <param name="FirstLsn">The number of the first block in the first segment.</param>
internal sealed record JournalManifest(ulong JournalId, long First, long Last, long FirstLsn)
{
    public const string DocumentName = "journal";
    private const int Bytes = 32;

    /// <summary>Whose records are where.</summary>
    public GroupIndex Groups { get; init; } = GroupIndex.None;

    public static JournalManifest? Read(DataDirectory directory)
    {
        byte[]? bytes = directory.ReadDocument(DocumentName);
        if (bytes is null)
        {
            return null;
        }

        if (bytes.Length < Bytes || GroupIndex.Read(bytes.AsSpan(Bytes)) is not { } groups)
        {
            string path = directory.DocumentPath(DocumentName);
            throw new LogDamagedException($"The document '{path}' has {bytes.Length} bytes of content, expected {Bytes}, and an index of its groups or none.", path, 0);
        }

        return new JournalManifest(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes),
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(8)),
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(16)),
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(24)))
        {
            Groups = groups,
        };
    }

    public void Write(DataDirectory directory)
    {
        Span<byte> bytes = new byte[Bytes + Groups.Bytes];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, JournalId);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[8..], First);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[16..], Last);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[24..], FirstLsn);
        Groups.Write(bytes[Bytes..]);
        directory.WriteDocument(DocumentName, bytes);
    }
}
