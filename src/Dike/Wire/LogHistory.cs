using System.Buffers.Text;
using System.Collections.Immutable;

namespace Dike.Wire;

/// <summary>A stop-sign that may have taken the place of acknowledged entries: one of a forced recovery, or one that keeps all members.</summary>
/// <param name="Slot">Its slot.</param>
/// <param name="Before">The configuration that it ends.</param>
/// <param name="Next">The configuration that it starts.</param>
internal readonly record struct LogBreak(long Slot, uint Before, uint Next);

/// <summary>Which log a watched value comes from. It is the <see cref="CallResult.Code"/> of the value.</summary>
/// <param name="Group">The group.</param>
/// <param name="Configuration">The configuration after the value's slot.</param>
/// <param name="Breaks">The latest ones, as far back as the replica knows them.</param>
internal sealed record LogHistory(int Group, uint Configuration, ImmutableArray<LogBreak> Breaks)
{
    /// <summary>A forced recovery skips more configurations than the former members could pass through by themselves.</summary>
    public const uint RecoveryGap = 1_000_000;

    public static uint RecoveriesIn(uint configuration) => configuration / RecoveryGap;

    /// <summary>Whether the log behind an answer may lack entries that an earlier answer reflected.</summary>
    public static bool GoesBack(CallResult seen, CallResult next, RingRoute? ring = null)
    {
        if (next.Slot < seen.Slot)
        {
            return true;
        }

        if (seen.Code == next.Code || seen.Code.Length == 0 || next.Code.Length == 0)
        {
            return false;
        }

        LogHistory before = Parse(seen.Code);
        LogHistory after = Parse(next.Code);
        if (before.Group < after.Group && ring is not null && ring.PartitionsOf(before.Group).Intersect(ring.PartitionsOf(after.Group)).Any())
        {
            // The log of a split's child continues its parent's, and counts its configurations anew.
            before = new LogHistory(after.Group, 0, []);
        }

        return !after.Continues(before, seen.Slot);
    }

    /// <exception cref="FormatException">The code is damaged.</exception>
    /// <exception cref="InvalidFrameException">Likewise.</exception>
    public static int GroupOf(string code) => Parse(code).Group;

    public string ToCode() => Base64Url.EncodeToString(Payloads.Encode(Write).Span);

    private static LogHistory Parse(string code) => Payloads.Decode(Base64Url.DecodeFromChars(code), Read);

    private static LogHistory Read(ref WireReader reader) =>
        new(reader.Int32(), reader.UInt32(), reader.List(static (ref one) => new LogBreak(one.Int64(), one.UInt32(), one.UInt32())));

    private void Write(WireWriter writer)
    {
        writer.Int32(Group);
        writer.UInt32(Configuration);
        writer.List(Breaks, one =>
        {
            writer.Int64(one.Slot);
            writer.UInt32(one.Before);
            writer.UInt32(one.Next);
        });
    }

    private bool Continues(LogHistory seen, long slot)
    {
        if (Group != seen.Group || Configuration < seen.Configuration)
        {
            return false;
        }

        // A recovery whose slot the replica does not know may have cut the log anywhere.
        if (RecoveriesIn(Breaks.IsEmpty ? Configuration : Breaks[0].Before) > RecoveriesIn(seen.Configuration))
        {
            return false;
        }

        return !Breaks.Any(one => one.Next > seen.Configuration && one.Slot <= slot);
    }
}
