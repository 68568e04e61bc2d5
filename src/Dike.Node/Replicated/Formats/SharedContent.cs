using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The snapshot of a shared log lists its rings, and then has a whole content for its own group and one for each ring, all of one slot.
/// Its second format says what kind it is: <see cref="ContentFormat.Whole"/>, or <see cref="ContentFormat.Head"/> if some ring has a head.
/// With <see cref="ContentFormat.HeadWithRecords"/>, a length and a snapshot of the second kind follow, and then the records of each head.
/// </summary>
internal static class SharedContent
{
    /// <summary>The bytes before the snapshot that records are appended to.</summary>
    public const int PrefixBytes = 9 + sizeof(long);

    /// <summary>The first bytes of a snapshot.</summary>
    public static byte[] Start(byte kind) => [.. ContentFormat.Magic, ContentFormat.Shared, kind];

    /// <summary>What stands before a fetched snapshot, if its records are appended.</summary>
    public static ReadOnlyMemory<byte> Prefix(long headBytes) => Payloads.Encode(writer =>
    {
        writer.Raw(Start(ContentFormat.HeadWithRecords));
        writer.Int64(headBytes);
    });

    public static void WriteRings(ContentWriter content, IReadOnlyList<SavedRing> rings)
    {
        content.Section(SnapshotSection.Rings, rings.Count);
        foreach ((HostedRing ring, bool hasHead) in rings)
        {
            ring.Write(content.Item);
            content.Item.Bool(hasHead);
            content.EndItem();
        }
    }

    /// <exception cref="InvalidFrameException">The section is invalid.</exception>
    public static ImmutableArray<SavedRing> ReadRings(ContentReader content)
    {
        ImmutableArray<SavedRing>.Builder rings = ImmutableArray.CreateBuilder<SavedRing>();
        for (int left = content.Section(SnapshotSection.Rings); left > 0; left--)
        {
            var reader = new WireReader(content.Item());
            rings.Add(new SavedRing(HostedRing.Read(ref reader), HasHead: reader.Bool()));
            reader.End();
        }

        return rings.DistinctBy(saved => saved.Ring.Group).Count() == rings.Count
            ? rings.ToImmutable()
            : throw new InvalidFrameException("it has one ring twice");
    }
}

/// <summary>A ring in a snapshot, and whether its records are apart from its content.</summary>
internal sealed record SavedRing(HostedRing Ring, bool HasHead);
