using System.Buffers.Binary;
using System.Collections.Immutable;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>Between which blocks of the journal a group has records.</summary>
/// <param name="Group">The group.</param>
/// <param name="Configuration">The highest configuration that they speak of.</param>
/// <param name="FirstLsn">The first block of the first batch with one.</param>
/// <param name="LastLsn">The first block of the last batch with one.</param>
internal record struct GroupSpan(GroupId Group, ConfigurationId Configuration, long FirstLsn, long LastLsn);

/// <summary>
/// Whose records the journal's blocks hold, kept apart from them: a record whose header is lost cannot say that. A part of the <see cref="JournalManifest"/>, so it costs no write of its own
/// while the journal runs, and knows nothing of the segment that is being filled.
/// </summary>
/// <param name="Through">The last block that it speaks of. That one was synced.</param>
/// <param name="Spans">All groups with records through that block, in the order of their numbers.</param>
internal sealed record GroupIndex(long Through, ImmutableArray<GroupSpan> Spans)
{
    private const int SpanBytes = 24;

    /// <summary>That of a journal which has filled no segment yet. It takes no bytes.</summary>
    public static GroupIndex None { get; } = new(0, []);

    public int Bytes => Through == 0 ? 0 : sizeof(long) + (Spans.Length * SpanBytes);

    /// <returns>Null if no index has that length.</returns>
    public static GroupIndex? Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty || bytes.Length % SpanBytes != sizeof(long))
        {
            return bytes.IsEmpty ? None : null;
        }

        ImmutableArray<GroupSpan>.Builder spans = ImmutableArray.CreateBuilder<GroupSpan>(bytes.Length / SpanBytes);
        for (ReadOnlySpan<byte> rest = bytes[sizeof(long)..]; !rest.IsEmpty; rest = rest[SpanBytes..])
        {
            spans.Add(new GroupSpan(
                new GroupId(BinaryPrimitives.ReadInt32LittleEndian(rest)),
                new ConfigurationId(BinaryPrimitives.ReadUInt32LittleEndian(rest[4..])),
                BinaryPrimitives.ReadInt64LittleEndian(rest[8..]),
                BinaryPrimitives.ReadInt64LittleEndian(rest[16..])));
        }

        return new GroupIndex(BinaryPrimitives.ReadInt64LittleEndian(bytes), spans.MoveToImmutable());
    }

    public void Write(Span<byte> into)
    {
        Invariant.Require(into.Length == Bytes, $"{into.Length} bytes for {Spans.Length} groups through block {Through}");
        if (into.IsEmpty)
        {
            return;
        }

        BinaryPrimitives.WriteInt64LittleEndian(into, Through);
        into = into[sizeof(long)..];
        foreach (GroupSpan span in Spans)
        {
            BinaryPrimitives.WriteInt32LittleEndian(into, span.Group.Value);
            BinaryPrimitives.WriteUInt32LittleEndian(into[4..], span.Configuration.Value);
            BinaryPrimitives.WriteInt64LittleEndian(into[8..], span.FirstLsn);
            BinaryPrimitives.WriteInt64LittleEndian(into[16..], span.LastLsn);
            into = into[SpanBytes..];
        }
    }
}
