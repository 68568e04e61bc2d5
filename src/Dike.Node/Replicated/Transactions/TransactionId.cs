using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Names a transaction by where its coordinator has prepared it. Those of one coordinator grow, through their time even if it has lost its log.</summary>
/// <param name="Group">The coordinator.</param>
/// <param name="Time">The log time there, in ticks of UTC.</param>
/// <param name="Slot">The slot there.</param>
internal readonly record struct TransactionId(int Group, long Time, long Slot) : IComparable<TransactionId>
{
    public const int Bytes = sizeof(int) + (2 * sizeof(long));

    public static TransactionId Read(ref WireReader reader) => new(reader.Int32(), reader.Int64(), reader.Int64());

    public void Write(WireWriter writer)
    {
        writer.Int32(Group);
        writer.Int64(Time);
        writer.Int64(Slot);
    }

    public int CompareTo(TransactionId other) => (Group, Time, Slot).CompareTo((other.Group, other.Time, other.Slot));

    public override string ToString() => FormattableString.Invariant($"of slot {Slot} in group {Group}");
}
