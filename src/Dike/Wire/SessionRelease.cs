using System.Collections.Immutable;

namespace Dike.Wire;

/// <summary>
/// A client's statement that it will never ask again for the results of a session up to a sequence, except for the kept ones. Unlike
/// <see cref="Call.AnsweredUpTo"/>, it reaches past commands that still wait or were abandoned. The same bytes are in calls, logs and snapshots.
/// </summary>
/// <param name="SessionStart">As in the session's command ids.</param>
/// <param name="SessionNonce">Likewise.</param>
/// <param name="Through">The highest answered sequence.</param>
/// <param name="Kept">The sequences below it that have no answer yet, in ascending order.</param>
internal sealed record SessionRelease(long SessionStart, ulong SessionNonce, ulong Through, ImmutableArray<ulong> Kept)
{
    /// <summary>More than a client leaves open in one session.</summary>
    public const int MaxKept = 16_384;

    /// <summary>Its encoded size.</summary>
    public int Bytes => (3 * sizeof(ulong)) + sizeof(uint) + (Kept.Length * sizeof(ulong));

    /// <summary>All sequences up to this one are answered.</summary>
    public ulong AnsweredUpTo => Kept.IsEmpty ? Through : Kept[0] - 1;

    /// <exception cref="InvalidFrameException">The bytes are no release.</exception>
    public static SessionRelease Read(ref WireReader reader)
    {
        var release = new SessionRelease(reader.Int64(), reader.UInt64(), reader.UInt64(), reader.List(static (ref item) => item.UInt64()));
        if (release.Kept.Length > MaxKept)
        {
            throw new InvalidFrameException($"a release keeps {release.Kept.Length} sequences, and at most {MaxKept} are allowed");
        }

        ulong previous = 0;
        foreach (ulong sequence in release.Kept)
        {
            if (sequence <= previous || sequence >= release.Through)
            {
                throw new InvalidFrameException($"a release through sequence {release.Through} keeps {sequence} after {previous}");
            }

            previous = sequence;
        }

        return release;
    }

    public void Write(WireWriter writer)
    {
        writer.Int64(SessionStart);
        writer.UInt64(SessionNonce);
        writer.UInt64(Through);
        writer.List(Kept, writer.UInt64);
    }

    /// <summary>Whether it says that the sequence is answered.</summary>
    public bool Covers(ulong sequence) => sequence <= Through && Kept.BinarySearch(sequence) < 0;

    /// <summary>Whether it covers every sequence that the other does, as each later release of a session does.</summary>
    public bool Includes(SessionRelease other) => Through >= other.Through && !Kept.Any(other.Covers);
}
