using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The first snapshot of a split's child is the content of an earlier slot, followed by the change sets that lead to its own slot.
/// A head has its last section again after them. Its records are those of its own slot, so its sets leave them out.
/// </summary>
internal static class SnapshotChanges
{
    /// <summary>The first bytes of a snapshot.</summary>
    public static byte[] Start(byte format, bool hasChanges) =>
        hasChanges ? [.. ContentFormat.Magic, ContentFormat.WithChanges, format] : [.. ContentFormat.Magic, format];

    /// <summary>Adds a piece of one set.</summary>
    public static void Append(ContentWriter content, ReadOnlySpan<byte> piece)
    {
        if (!piece.IsEmpty)
        {
            content.Section(SnapshotSection.Changes, 1);
            content.Copy(piece);
        }
    }

    /// <summary>Reads the pieces that come next, as they are asked for.</summary>
    public static IEnumerable<byte[]> Read(ContentReader content)
    {
        while (content.HasChanges && !content.IsAtEnd && content.IsNext(SnapshotSection.Changes))
        {
            yield return content.Single(SnapshotSection.Changes).ToArray();
        }
    }

    /// <summary>Applies sets to the tables of a state.</summary>
    /// <returns>The state after the last one.</returns>
    /// <exception cref="InvalidFrameException">They are damaged, or do not follow that state.</exception>
    public static RestoredState Apply(RestoredState state, int group, IEnumerable<byte[]> pieces)
    {
        ChangeSetReader? set = null;
        foreach (byte[] piece in pieces)
        {
            set ??= new ChangeSetReader(state.Tables, group, state.Slot);
            set.Add(piece);
            if (set.IsComplete)
            {
                state = set.End();
                set = null;
            }
        }

        return set is null ? state with { Format = ContentFormat.WithChanges } : throw new InvalidFrameException("its last change set is cut short");
    }
}
