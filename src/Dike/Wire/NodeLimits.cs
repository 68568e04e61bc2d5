using System.Globalization;

namespace Dike.Wire;

/// <summary>The settings of a node that an import depends on. A <see cref="Welcome"/> has them from <see cref="Protocols.Background"/> on.</summary>
internal sealed record NodeLimits(int RetentionSeconds, int IdempotencyBytes, int CommandBytes)
{
    /// <summary>For an older node: the shortest retention that it can have, and no sizes, which it enforces itself.</summary>
    public static NodeLimits Unknown { get; } = new(60, int.MaxValue, int.MaxValue);

    public static NodeLimits? Parse(string text) =>
        Array.ConvertAll(text.Split(','), part => int.TryParse(part, CultureInfo.InvariantCulture, out int number) ? number : 0)
            is [> 0 and var seconds, > 0 and var keys, > 0 and var command, ..] ? new(seconds, keys, command) : null;

    public NodeLimits Least(NodeLimits? other) => other is null ? this : new(
        Math.Min(RetentionSeconds, other.RetentionSeconds),
        Math.Min(IdempotencyBytes, other.IdempotencyBytes),
        Math.Min(CommandBytes, other.CommandBytes));

    public override string ToString() => FormattableString.Invariant($"{RetentionSeconds},{IdempotencyBytes},{CommandBytes}");
}
