using Dike.Node.Packed;
using Dike.Storage;

namespace Dike.Node.Stored;

/// <summary>
/// An ordered map of bytes on a node's disk, for all its groups. Safe from any thread, also during and after its disposal, when calls throw
/// <see cref="ObjectDisposedException"/>. A crash keeps the changes up to some call, and at least those before the last <see cref="Flush"/>.
/// </summary>
/// <remarks>
/// Damage is a <see cref="LogDamagedException"/>, never a missing or wrong record. A change that throws <see cref="DiskFullException"/> can be
/// repeated, and reads continue meanwhile. Any other failure is an <see cref="IOException"/>.
/// </remarks>
internal interface IRecordStore : IDisposable
{
    /// <summary>Why the node should take no more commands, or null. It is set while there is still room to compact. Cheap to ask.</summary>
    string? Shortage { get; }

    /// <summary>What its caches and buffers take outside the heap, or null if it does not know. Never throws.</summary>
    long? MemoryBytes => null;

    /// <summary>Null if the key is not there. A value may be empty.</summary>
    byte[]? Find(ReadOnlySpan<byte> key);

    /// <summary>
    /// Copies of the records from <paramref name="first"/> on and before <paramref name="end"/>, in order. It stops after the record with
    /// which their keys and values reach <paramref name="bytes"/>.
    /// </summary>
    List<PackedRecord> Scan(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, int bytes);

    /// <summary>The same from the last record of the range to the first.</summary>
    List<PackedRecord> ScanBack(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, int bytes);

    /// <summary>Writes all records or none, each under <paramref name="prefix"/> followed by its key.</summary>
    /// <param name="prefix">The start of each key.</param>
    /// <param name="records">In key order.</param>
    /// <param name="deletesEmpty">Whether an empty value deletes its key.</param>
    void Write(ReadOnlySpan<byte> prefix, IEnumerable<PackedRecord> records, bool deletesEmpty);

    /// <summary>Deletes the records from <paramref name="first"/> on and before <paramref name="end"/>, and soon frees their space.</summary>
    void DeleteRange(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end);

    /// <summary>A hint that many records of a range were deleted or made smaller, so that compacting it frees space. Never throws.</summary>
    void Reclaim(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end)
    {
    }

    /// <summary>Ends once no file holds a key or value that was deleted or overwritten before the call.</summary>
    Task PurgeAsync();

    /// <summary>Makes all earlier changes durable.</summary>
    void Flush();
}
