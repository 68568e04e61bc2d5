using System.Globalization;

namespace Dike.Outboxes;

/// <summary>An <see cref="DikeOutboxEntry.Id"/>. It names the group, because a ring's name can be reused and may need quotes in a shell.</summary>
internal readonly record struct OutboxEntryId(int Group, long Sequence)
{
    /// <summary>Refuses the sequence 0, which in an order means all entries.</summary>
    public static OutboxEntryId? Parse(string text) => text.Split('-') is [string first, string second]
        && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out int group)
        && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out long sequence) && sequence > 0
            ? new(group, sequence)
            : null;

    public override string ToString() => FormattableString.Invariant($"{Group}-{Sequence}");
}
