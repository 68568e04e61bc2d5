namespace Dike.Wire;

/// <summary>Ordinals of the wire and of the log: never reused.</summary>
internal enum OutboxAction : byte
{
    Retry = 1,
    Discard = 2,
    Pause = 3,
    Resume = 4,

    /// <summary>Needs <see cref="FeatureLevels.Background"/>.</summary>
    StopLoops = 5,
}

/// <summary>The lists of an outbox that an order applies to.</summary>
[Flags]
internal enum OutboxLists : byte
{
    None = 0,
    Messages = 1,
    Effects = 2,
    DeadLetters = 4,
    All = Messages | Effects | DeadLetters,
}

/// <summary>An operator's order to one group. Its result is the number of items that it concerned, as an Int32.</summary>
/// <param name="Action">What to do. Pause and Resume concern all effects, and ignore the other fields.</param>
/// <param name="Lists">Where to look.</param>
/// <param name="Sequence">One item, or 0 for all.</param>
/// <param name="Ring">Only messages to or from this ring, unless it is empty.</param>
internal sealed record OutboxOrder(OutboxAction Action, OutboxLists Lists = OutboxLists.None, long Sequence = 0, string Ring = "")
{
    /// <summary>What it is sent as.</summary>
    public static MethodContract Command { get; } = TransactionPart.Command with { Name = nameof(OutboxOrder) };

    public static OutboxOrder Read(ref WireReader reader)
    {
        var order = new OutboxOrder((OutboxAction)reader.Byte(), (OutboxLists)reader.Byte(), reader.Int64(), reader.String(FrameLimits.MaxNameBytes));
        return Enum.IsDefined(order.Action) && order.Lists <= OutboxLists.All ? order : throw new InvalidFrameException("an outbox order is unknown");
    }

    public void Write(WireWriter writer)
    {
        writer.Byte((byte)Action);
        writer.Byte((byte)Lists);
        writer.Int64(Sequence);
        writer.String(Ring);
    }
}
