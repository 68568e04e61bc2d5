namespace Dike.Wire;

/// <summary>Ordinals of the wire and of the log: never reused.</summary>
internal enum ConsumerAction : byte
{
    Pause = 1,
    Resume = 2,
    Remove = 3,
    Skip = 4,

    // These need FeatureLevels.Background.
    Rewind = 5,
    AcceptGap = 6,
}

/// <summary>An operator's order to one group, sent like an <see cref="OutboxOrder"/>. Its result is 1 if it changed something, else 0.</summary>
/// <param name="Action">What to do.</param>
/// <param name="Name">The consumer. A group that has not heard of it yet adds it, if the action sets its state.</param>
/// <param name="Event">For Skip: the event to pass over, if it is the consumer's next.</param>
/// <param name="From">For Rewind: the time of the first event to repeat, in ticks, or 0 for the oldest retained one.</param>
internal sealed record ConsumerOrder(ConsumerAction Action, string Name, Guid Event = default, long From = 0)
{
    public const int MaxNameLength = 64;

    public static bool IsName(string name) =>
        name.Length is > 0 and <= MaxNameLength && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.');

    public static ConsumerOrder Read(ref WireReader reader)
    {
        var order = new ConsumerOrder((ConsumerAction)reader.Byte(), reader.String(MaxNameLength), reader.Guid());
        if (order.Action == ConsumerAction.Rewind)
        {
            order = order with { From = reader.Int64() };
        }

        return Enum.IsDefined(order.Action) && IsName(order.Name) ? order : throw new InvalidFrameException("a consumer order is unknown");
    }

    public void Write(WireWriter writer)
    {
        writer.Byte((byte)Action);
        writer.String(Name);
        writer.Guid(Event);
        if (Action == ConsumerAction.Rewind)
        {
            writer.Int64(From);
        }
    }
}
