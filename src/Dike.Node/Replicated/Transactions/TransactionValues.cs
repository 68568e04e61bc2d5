using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>The values that a transaction returns: for each command a length and bytes, in the order of its parts.</summary>
internal static class TransactionValues
{
    /// <summary>They travel in the log entry of the decision. A constant, because it decides what a transaction comes to.</summary>
    public const int MostBytes = 256 << 10;

    public static byte[] Join(IEnumerable<ReadOnlyMemory<byte>> parts) => [.. parts.SelectMany(values => values.ToArray())];

    public static StoredResult TooLarge(Slot slot) => StoredResult.Rejected(
        slot, "transaction-values-too-large", "The values of a transaction may take 256 KiB together. Return less, and read the rest with a query.");
}
