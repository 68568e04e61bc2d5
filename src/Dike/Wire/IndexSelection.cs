using System.Collections.Immutable;

namespace Dike.Wire;

/// <summary>The values that one leading member of a look-up may have.</summary>
/// <param name="Member">The member's place in the index.</param>
/// <param name="At">Its place in <see cref="IndexSelection.Equal"/>, which has null there.</param>
/// <param name="Values">Encoded, and all different.</param>
internal sealed record IndexChoice(int Member, int At, ImmutableArray<byte[]> Values)
{
    public const int MostValues = 10_000;
}

/// <summary>
/// What the scans from <see cref="ScanKind.SelectKeys"/> on add to an <see cref="IndexRange"/>. Each key matches at most once. Bounds, positions
/// and the entries of the answer all begin with <paramref name="Equal"/>, so they sort by the remaining members, whichever value was chosen.
/// </summary>
/// <param name="Equal">The encoded values of the leading members.</param>
/// <param name="Members">How many those are.</param>
internal sealed record IndexSelection(byte[] Equal, int Members)
{
    private const int FixedBytes = 64;

    public IndexChoice? Choice { get; init; }

    /// <summary>What the encoded keys begin with.</summary>
    public byte[] KeyPrefix { get; init; } = [];

    /// <summary>The last entry that was read, or no bytes. The bounds stay, because they decide which item stands for its key.</summary>
    public byte[] After { get; init; } = [];

    /// <summary>How many matches to pass before a page.</summary>
    public int Skip { get; init; }

    /// <summary>Whether a page comes with the count of all matches, wherever it starts.</summary>
    public bool Counts { get; init; }

    /// <summary>Whether a key whose query rejects keeps its place in a page.</summary>
    public bool ListsRejected { get; init; }

    /// <summary>Whether an operator asks.</summary>
    public bool Inspects { get; init; }

    public int Bytes => FixedBytes + Equal.Length + KeyPrefix.Length + After.Length + (Choice?.Values.Sum(value => sizeof(int) + value.Length) ?? 0);

    public static IndexSelection Read(ref WireReader reader)
    {
        var selection = new IndexSelection(reader.Bytes(IndexEncoding.MaxEntryBytes), reader.Byte())
        {
            Choice = reader.Bool() ? new IndexChoice(reader.Byte(), reader.UInt16(), ReadValues(ref reader)) : null,
            KeyPrefix = reader.Bytes(IndexEncoding.MaxEntryBytes),
            After = reader.Bytes(IndexEncoding.MaxEntryBytes),
            Skip = reader.Int32(),
            Counts = reader.Bool(),
            ListsRejected = reader.Bool(),
            Inspects = reader.Bool(),
        };
        return selection.Skip < 0 || selection.Choice?.At >= selection.Equal.Length
            ? throw new InvalidFrameException("a look-up skips a negative number of keys, or chooses among values outside its leading members")
            : selection;
    }

    public void Write(WireWriter writer)
    {
        writer.Bytes(Equal);
        writer.Byte((byte)Members);
        writer.Bool(Choice is not null);
        if (Choice is not null)
        {
            writer.Byte((byte)Choice.Member);
            writer.UInt16((ushort)Choice.At);
            writer.List(Choice.Values, value => writer.Bytes(value));
        }

        writer.Bytes(KeyPrefix);
        writer.Bytes(After);
        writer.Int32(Skip);
        writer.Bool(Counts);
        writer.Bool(ListsRejected);
        writer.Bool(Inspects);
    }

    private static ImmutableArray<byte[]> ReadValues(ref WireReader reader)
    {
        var values = ImmutableArray.CreateBuilder<byte[]>(reader.Count(sizeof(uint), IndexChoice.MostValues));
        while (values.Count < values.Capacity)
        {
            values.Add(reader.Bytes(IndexEncoding.MaxEntryBytes));
        }

        return values.MoveToImmutable();
    }
}
