using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>What a backup holds of one partition's events.</summary>
/// <param name="Count">The retained events.</param>
/// <param name="Methods">The names of their types in contracts.</param>
internal sealed record EventSummary(int Count, ImmutableArray<string> Methods)
{
    /// <summary>The head, which has the consumers' positions, is an item too.</summary>
    public long Items => 1L + Count;

    public static EventSummary Read(ref WireReader reader) =>
        reader.Int32() is >= 0 and int count ? new(count, reader.Strings()) : throw new InvalidFrameException("a count of events is negative");

    public void Write(WireWriter writer)
    {
        writer.Int32(Count);
        writer.List(Methods, writer.String);
    }
}
