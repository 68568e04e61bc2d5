using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What a batch of a shared log says besides its <see cref="BatchHeader"/>. Needs <see cref="FeatureLevels.SharedLogs"/>.</summary>
/// <param name="Group">The ring that its entries are for.</param>
/// <param name="Others">The other rings whose commands an entry may run, if they have settings or limited indexes.</param>
internal sealed record HostedBatch(int Group, ImmutableArray<RingTerms> Others)
{
    /// <summary>The bytes of a <see cref="RingTerms"/> besides its texts.</summary>
    private const int TermsBytes = sizeof(int) + (2 * sizeof(uint));

    public int Bytes => sizeof(int) + sizeof(uint) + Others.Sum(BytesOf);

    public static int BytesOf(RingTerms terms) => TermsBytes + Length(terms.Settings) + Length(terms.Indexes);

    /// <exception cref="InvalidFrameException">The bytes are invalid.</exception>
    public static HostedBatch Read(ref WireReader reader)
    {
        int group = reader.Int32();
        ImmutableArray<RingTerms>.Builder others = ImmutableArray.CreateBuilder<RingTerms>(reader.Count(TermsBytes));
        while (others.Count < others.Capacity)
        {
            others.Add(new RingTerms(reader.Int32(), OrNull(reader.String(HandlerSettings.MostBytes)), OrNull(reader.String(int.MaxValue))));
        }

        return group > 0 ? new HostedBatch(group, others.MoveToImmutable()) : throw new InvalidFrameException($"a batch is for group {group}");
    }

    public void Write(WireWriter writer)
    {
        writer.Int32(Group);
        writer.UInt32((uint)Others.Length);
        foreach (RingTerms terms in Others)
        {
            writer.Int32(terms.Group);
            writer.String(terms.Settings ?? "");
            writer.String(terms.Indexes ?? "");
        }
    }

    public RingTerms TermsOf(int group)
    {
        foreach (RingTerms terms in Others)
        {
            if (terms.Group == group)
            {
                return terms;
            }
        }

        return new RingTerms(group, Settings: null, Indexes: null);
    }

    private static int Length(string? text) => System.Text.Encoding.UTF8.GetByteCount(text ?? "");

    private static string? OrNull(string text) => text.Length == 0 ? null : text;
}

/// <summary>The <see cref="BatchHeader.Settings"/> and <see cref="BatchHeader.Indexes"/> of one ring.</summary>
internal readonly record struct RingTerms(int Group, string? Settings, string? Indexes);
