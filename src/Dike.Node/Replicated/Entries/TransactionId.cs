using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Names a transaction by where its coordinator has prepared it. Those of one coordinator grow, through their time even if it has lost its log.</summary>
/// <param name="Group">The coordinator; for an attempt its bitwise complement, so that attempts have a watermark of their own.</param>
/// <param name="Time">The log time there, in ticks of UTC.</param>
/// <param name="Slot">The slot there.</param>
internal readonly record struct TransactionId(int Group, long Time, long Slot) : IComparable<TransactionId>
{
    public const int Bytes = sizeof(int) + (2 * sizeof(long));

    /// <summary>Whether a leader has named it without an entry. It has the applied slot, and a time that is unique in the term.</summary>
    public bool IsAttempt => Group < 0;

    public int Coordinator => IsAttempt ? ~Group : Group;

    /// <summary>What operators know it by. Attempts may share a slot.</summary>
    public long Number => IsAttempt ? Time % 1_000_000_000 : Slot;

    /// <summary>What its claims of unique values know it by.</summary>
    public string Stamp => FormattableString.Invariant($"{Group:x}.{Time:x}.{Slot:x}");

    public static TransactionId Read(ref WireReader reader) => new(reader.Int32(), reader.Int64(), reader.Int64());

    public void Write(WireWriter writer)
    {
        writer.Int32(Group);
        writer.Int64(Time);
        writer.Int64(Slot);
    }

    public int CompareTo(TransactionId other) =>
        Group != other.Group ? Group.CompareTo(other.Group) : Time != other.Time ? Time.CompareTo(other.Time) : Slot.CompareTo(other.Slot);

    public override string ToString() =>
        IsAttempt ? FormattableString.Invariant($"{Coordinator}/{Number}") : FormattableString.Invariant($"of slot {Slot} in group {Group}");
}
