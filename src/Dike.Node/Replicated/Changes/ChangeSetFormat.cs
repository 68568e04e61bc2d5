using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// A change set has the sections and items of a snapshot. Its head has the small kinds whole, and ends with <see cref="SnapshotSection.Since"/>.
/// Changed records and <see cref="SnapshotSection.Removals"/> follow in any number of sections, and <see cref="SnapshotSection.Counts"/> ends it.
/// </summary>
internal static class ChangeSetFormat
{
    public const byte Format = 1;

    public static ReadOnlySpan<byte> Magic => "DIKECHG"u8;

    /// <summary>The first bytes of every change set.</summary>
    public static ReadOnlySpan<byte> Start => (byte[])[.. Magic, Format];

    public static ImmutableArray<IWholeKind> WholeKinds { get; } = [.. RecordKinds.All.Select(RequireRule).OfType<IWholeKind>()];

    public static ImmutableArray<ITrackedKind> TrackedKinds { get; } = [.. RecordKinds.All.OfType<ITrackedKind>()];

    /// <exception cref="InvalidFrameException">No such kind has that section.</exception>
    public static ITrackedKind TrackedKindOf(SnapshotSection section)
    {
        foreach (ITrackedKind kind in TrackedKinds)
        {
            if (kind.Section == section)
            {
                return kind;
            }
        }

        throw new InvalidFrameException($"section {section} stands among the changed records");
    }

    /// <summary>Writes an item of <see cref="SnapshotSection.Counts"/>.</summary>
    public static void WriteCount(ContentWriter content, SnapshotSection section, int count)
    {
        content.Item.UInt16((ushort)section);
        content.Item.Int32(count);
        content.EndItem();
    }

    private static RecordKind RequireRule(RecordKind kind)
    {
        Invariant.Require(kind is IWholeKind != kind is ITrackedKind, $"{kind} must either go whole into a change set or be tracked");
        return kind;
    }
}
