namespace Dike.Node.Stored;

/// <summary>What some records add up to. It follows each change, so that nothing has to read them all.</summary>
/// <param name="States">The keys with a state.</param>
/// <param name="Results">The idempotency records.</param>
/// <param name="ResultBytes">The bytes of their values.</param>
/// <param name="Bytes">The bytes of all keys and values.</param>
/// <param name="Sum">Their part of the state hash.</param>
internal readonly record struct RecordTotals(int States, int Results, long ResultBytes, long Bytes, UInt128 Sum)
{
    public static RecordTotals operator +(RecordTotals a, RecordTotals b) =>
        new(a.States + b.States, a.Results + b.Results, a.ResultBytes + b.ResultBytes, a.Bytes + b.Bytes, unchecked(a.Sum + b.Sum));

    public static RecordTotals operator -(RecordTotals a, RecordTotals b) =>
        new(a.States - b.States, a.Results - b.Results, a.ResultBytes - b.ResultBytes, a.Bytes - b.Bytes, unchecked(a.Sum - b.Sum));
}
