using System.Collections.Immutable;

namespace Dike.Wire;

/// <summary>How the answering build lays out a type of event.</summary>
/// <param name="Tag">The <see cref="StoredEvent.Type"/>.</param>
/// <param name="Method">Its name in contracts, with <see cref="EventContract.Prefix"/>.</param>
/// <param name="Schema">The contract lines and notes that it reaches.</param>
internal sealed record EventLayout(uint Tag, string Method, string Schema);

/// <summary>The answer to an <see cref="EventRange"/>.</summary>
/// <param name="Start">Where it starts. If that is not where the reader is, the reader cannot continue, and there are no events.</param>
/// <param name="Through">It has every wanted event up to this sequence.</param>
/// <param name="Last">The partition's last sequence.</param>
/// <param name="Layouts">One for each type among the events.</param>
/// <param name="Events">In their order.</param>
internal sealed record EventPage(FeedPosition Start, long Through, long Last, ImmutableArray<EventLayout> Layouts, ImmutableArray<StoredEvent> Events)
{
    public FeedPosition End => Start with { Sequence = Through };

    /// <summary>What a reader gets while nothing is published.</summary>
    public static EventPage EmptyAt(FeedPosition end) => new(end, end.Sequence, end.Sequence, [], []);

    /// <summary>Whether an encoded page continues from a position, and has no events.</summary>
    public static bool IsEmptyFrom(FeedPosition position, ReadOnlySpan<byte> page)
    {
        var reader = new WireReader(page);
        (FeedPosition start, _, _, int layouts) = (FeedPosition.Read(ref reader), reader.Int64(), reader.Int64(), reader.Int32());
        return start == position && layouts == 0;
    }

    public static EventPage Read(ref WireReader reader) => new(
        FeedPosition.Read(ref reader),
        reader.Int64(),
        reader.Int64(),
        reader.List(static (ref item) => new EventLayout(item.UInt32(), item.String(int.MaxValue), item.String(int.MaxValue))),
        reader.List(StoredEvent.Read));

    public void Write(WireWriter writer)
    {
        Start.Write(writer);
        writer.Int64(Through);
        writer.Int64(Last);
        writer.List(Layouts, layout =>
        {
            writer.UInt32(layout.Tag);
            writer.String(layout.Method);
            writer.String(layout.Schema);
        });
        writer.List(Events, one => one.Write(writer));
    }
}
