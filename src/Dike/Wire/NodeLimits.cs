using System.Globalization;

namespace Dike.Wire;

/// <summary>The settings of a node that an import depends on. A client gets them in the <see cref="Welcome"/>.</summary>
internal sealed record NodeLimits(int RetentionSeconds, int IdempotencyBytes, int CommandBytes)
{
    /// <summary>Before the first handshake: the shortest retention that a node can have, and no sizes, which it enforces itself.</summary>
    public static NodeLimits Unknown { get; } = new(60, int.MaxValue, int.MaxValue);

    /// <summary>
    /// The most that the idempotency keys of one ring may take in all its partitions, if that can be more than <see cref="IdempotencyBytes"/> for
    /// each. Otherwise 0. It travels in MiB.
    /// </summary>
    public long RingIdempotencyBytes { get; init; }

    public static NodeLimits? Parse(string text)
    {
        int[] numbers = Array.ConvertAll(text.Split(','), part => int.TryParse(part, CultureInfo.InvariantCulture, out int number) ? number : 0);
        if (numbers is not [> 0 and var seconds, > 0 and var keys, > 0 and var command, ..])
        {
            return null;
        }

        return new(seconds, keys, command) { RingIdempotencyBytes = (long)numbers.ElementAtOrDefault(3) << 20 };
    }

    /// <summary>The most that the idempotency keys of one partition of a ring can take.</summary>
    public long IdempotencyBytesFor(int partitions) => Math.Max(IdempotencyBytes, RingIdempotencyBytes / partitions);

    public NodeLimits Least(NodeLimits? other) => other is null ? this : new(
        Math.Min(RetentionSeconds, other.RetentionSeconds),
        Math.Min(IdempotencyBytes, other.IdempotencyBytes),
        Math.Min(CommandBytes, other.CommandBytes))
    {
        RingIdempotencyBytes = Math.Min(RingIdempotencyBytes, other.RingIdempotencyBytes),
    };

    public override string ToString() => FormattableString.Invariant($"{RetentionSeconds},{IdempotencyBytes},{CommandBytes}")
        + (RingIdempotencyBytes == 0 ? "" : FormattableString.Invariant($",{RingIdempotencyBytes >> 20}"));
}
