using System.Buffers.Text;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using Dike.Wire;

namespace Dike.Client;

/// <summary>The positions of a feed's partitions as base64url: the format number, the positions, and a checksum that covers the feed too.</summary>
internal sealed class FeedCursor(string ring, string? key)
{
    private const byte Format = 1;
    private const int PositionBytes = sizeof(uint) + sizeof(long);

    private static readonly int MaxLength = Base64Url.GetEncodedLength(1 + (FrameLimits.MaxPartitions * PositionBytes) + sizeof(uint));

    public string Of(ImmutableArray<FeedPosition> positions)
    {
        ReadOnlySpan<byte> body = Payloads.Encode(writer =>
        {
            writer.Byte(Format);
            foreach (FeedPosition position in positions)
            {
                position.Write(writer);
            }
        }).Span;
        return Base64Url.EncodeToString([.. body, .. XxHash32.Hash([.. body, .. Encoding.UTF8.GetBytes($"{ring}\n{key}")])]);
    }

    /// <exception cref="DikeCursorException">This feed has not given it.</exception>
    public ImmutableArray<FeedPosition> Parse(string cursor)
    {
        if (cursor.Length > MaxLength)
        {
            throw Refuse(DikeCursorProblem.Invalid);
        }

        byte[] bytes = Base64Url.IsValid(cursor, out int length) ? new byte[length] : [];
        Base64Url.DecodeFromChars(cursor, bytes, out _, out _);
        ImmutableArray<FeedPosition> positions =
            [.. bytes.Skip(1).Chunk(PositionBytes).Where(one => one.Length == PositionBytes).Select(one => Payloads.Decode(one, FeedPosition.Read))];
        return !positions.IsEmpty && Of(positions) == cursor ? positions : throw Refuse(DikeCursorProblem.Invalid);
    }

    public DikeCursorException Refuse(DikeCursorProblem problem)
    {
        string feed = key is null ? $"ring '{ring}'" : $"key '{ErrorText.ShortKey(key)}' in ring '{ring}'";
        string advice = $"Start over from current values with {(key is null ? "GetCursorAsync" : "StartFromAsync")}, "
            + "or pass no cursor to read from the oldest retained events.";
        return new DikeCursorException(problem, $"The events of {feed} cannot be read from this cursor. " + problem switch
        {
            DikeCursorProblem.Invalid => "It is damaged, or belongs to another key or ring. Pass a cursor of this feed unchanged.",
            DikeCursorProblem.Expired => $"It is too old for the machine's EventRetention or MaxEventBytes, so events may be missing. {advice}",
            DikeCursorProblem.Replaced =>
                $"It is from before the ring lost commands or was restored, recovered or created anew, or of another cluster. {advice}",
        });
    }
}
