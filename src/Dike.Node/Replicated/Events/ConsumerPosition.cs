using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A consumer has handled the events up to <paramref name="Through"/>.</summary>
internal sealed record ConsumerPosition(string Name, DikeConsumerState State = DikeConsumerState.Running, long Through = 0)
{
    /// <summary>In the state's byte: it <see cref="IsExtended"/>.</summary>
    private const int ExtendedBit = 0x80;

    /// <summary>Raised by a <see cref="StartConsumer"/> and by each rewind, so that a leader's earlier progress cannot undo them.</summary>
    public int Generation { get; init; }

    /// <summary>The last event that was dropped before the consumer got it, or 0. It is noted when the position passes the gap.</summary>
    public long Missed { get; init; }

    /// <summary>The consumer has yet to get the states of the keys after this one. Null if it needs none.</summary>
    public string? StatesAfter { get; init; }

    /// <summary>Whether it needs <see cref="FeatureLevels.Background"/>.</summary>
    public bool IsExtended => Generation > 0 || Missed > 0;

    public static ConsumerPosition Read(ref WireReader reader)
    {
        string name = reader.String(ConsumerOrder.MaxNameLength);
        byte state = reader.Byte();
        var position = new ConsumerPosition(name, (DikeConsumerState)(state & ~ExtendedBit), reader.Int64());
        return state < ExtendedBit ? position : position with
        {
            Generation = reader.Int32(),
            Missed = reader.Int64(),
            StatesAfter = reader.Bool() ? reader.String(KeyRing.MaxKeyBytes) : null,
        };
    }

    public void Write(WireWriter writer)
    {
        writer.String(Name);
        writer.Byte((byte)((int)State | (IsExtended ? ExtendedBit : 0)));
        writer.Int64(Through);
        if (IsExtended)
        {
            writer.Int32(Generation);
            writer.Int64(Missed);
            writer.Bool(StatesAfter is not null);
            if (StatesAfter is not null)
            {
                writer.String(StatesAfter);
            }
        }
    }
}
