using System.Buffers;
using System.Globalization;
using System.IO.Hashing;
using Dike.Inspection;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Answers the queries that want more than a value for one key, in the bytes that <see cref="ScanKind"/> describes. Called by the <c>Reader</c> when the state may be read.</summary>
internal static class Scans
{
    /// <summary>A page ends with the key that reaches one of these: commands wait while it is made.</summary>
    public const int PageKeys = Scan.MostKeys;
    public const int PageBytes = 32 << 10;
    public const int ImportBytes = 1 << 20;

    public static StoredResult Run(Call call, Scan scan, AppliedRing applier, long utcTicks)
    {
        var output = new ArrayBufferWriter<byte>();
        StoredResult? failure = scan.Kind switch
        {
            ScanKind.Count when scan.AsksOnlyForSlot => WriteCount(0, new WireWriter(output)),
            ScanKind.Count => WriteKeyCount(applier, utcTicks, new WireWriter(output)),
            ScanKind.InspectKeys when applier.Contract.Scope == StateScope.Partition => StoredResult.Rejected(
                applier.Applied, "no-keys", "This machine has one state per partition. Ask for the state of any key to see that of its partition"),
            ScanKind.InspectState => WriteState(call.Key, scan.Limit << 10, applier, new WireWriter(output)),
            ScanKind.Keys or ScanKind.Values or ScanKind.InspectKeys => WritePage(call, scan, applier, utcTicks, output),
            ScanKind.Sizes or ScanKind.NamedSizes => WriteSizes(scan.Kind, applier, new WireWriter(output)),
            ScanKind.Replica => WriteWithHash(call, applier, utcTicks, new WireWriter(output)),
            _ => throw new InvalidOperationException($"a scan of kind {scan.Kind} belongs to {nameof(EventReads)}"),
        };
        return failure ?? StoredResult.Done(applier.Applied, output.WrittenMemory);
    }

    /// <summary>A failure or rejection that names the key, which the caller of a scan cannot know.</summary>
    public static StoredResult OfKey(string key, StoredResult result)
    {
        string message = result.LocalMessage ?? result.Message;
        return result with { LocalMessage = $"key '{ErrorText.ShortKey(key)}'{(message.Length == 0 ? "" : ": ")}{message}" };
    }

    private static StoredResult? WriteCount(long count, WireWriter writer)
    {
        writer.Int64(count);
        return null;
    }

    private static StoredResult? WriteKeyCount(AppliedRing applier, long utcTicks, WireWriter writer)
    {
        int? gone = applier.Expiry is { } expiry ? expiry.CountGone(Math.Max(applier.LogTime, utcTicks)) : 0;
        return gone is null ? StillExpiring(applier) : WriteCount(applier.States.Count - gone.Value, writer);
    }

    private static StoredResult? WriteSizes(ScanKind kind, AppliedRing applier, WireWriter writer)
    {
        PartitionSize size = applier.States.MeasureSizes();

        // The cache's estimate caps the size of a large live state.
        long memory = Math.Max(applier.Tables.MemoryBytes, applier.Tables.Disk is null ? size.Bytes : 0);

        // The key of a unique value is its hash, which outlives an erased owner for a moment.
        size = size with { MemoryBytes = memory, Largest = applier.Contract.Name == UniqueContract.Name ? [] : size.Largest };
        (kind == ScanKind.NamedSizes ? size : size.WithoutNames()).Write(writer);
        return null;
    }

    private static StoredResult StillExpiring(AppliedRing applier) => StoredResult.NotYet(applier.Applied, "it is still deleting expired keys");

    private static StoredResult? WritePage(Call call, Scan scan, AppliedRing applier, long utcTicks, ArrayBufferWriter<byte> output)
    {
        var writer = new WireWriter(output);
        IEnumerable<string> keys = scan.After.Length > 0 ? applier.States.KeysBehind(scan.After) : applier.States.KeysFrom(scan.Prefix);
        long importLimit = applier.States.ImportedBytes + ImportBytes;
        (int seen, int listed, string? skipped) = (0, 0, null);
        foreach (string key in keys.TakeWhile(key => key.StartsWith(scan.Prefix, StringComparison.Ordinal) && !IsFull()))
        {
            // Operators see what is stored.
            if (scan.Kind != ScanKind.InspectKeys && applier.IsGone(key, utcTicks))
            {
                seen++;
                skipped = key;
                continue;
            }

            StoredResult? result = scan.NamesMethod ? applier.Query(call, key, utcTicks) : null;
            (seen, skipped) = (seen + 1, result?.Status == CallStatus.Rejected && scan.SkipsRejected ? key : null);
            if (result is null or { Status: CallStatus.Done })
            {
                listed++;
                WriteItem(key, result, writer);
            }
            else if (skipped is null)
            {
                return OfKey(key, result);
            }
        }

        writer.Bool(false);
        writer.Bool(IsFull());
        if (skipped is not null)
        {
            writer.String(skipped);
        }

        return null;

        bool IsFull() =>
            seen >= PageKeys || listed >= scan.Limit || output.WrittenCount >= PageBytes || applier.States.ImportedBytes >= importLimit;
    }

    private static void WriteItem(string key, StoredResult? result, WireWriter writer)
    {
        writer.Bool(true);
        writer.String(key);
        if (result is not null)
        {
            writer.Bytes(result.Value.Span);
        }
    }

    private static StoredResult? WriteWithHash(Call call, AppliedRing applier, long utcTicks, WireWriter writer)
    {
        KeyRecord record = default;
        if (applier.States.Contains(call.Key) && !applier.States.TryExportRecord(call.Key, out record, out Exception? failure))
        {
            return StoredResult.Failed(applier.Applied, failure);
        }

        writer.String(XxHash128.HashToUInt128(record.Bytes.Span).ToString("x32", CultureInfo.InvariantCulture));
        return WriteValue(call, applier, utcTicks, writer);
    }

    private static StoredResult? WriteState(string key, int maxBytes, AppliedRing applier, WireWriter writer)
    {
        if (!applier.States.Contains(key))
        {
            return null;
        }

        try
        {
            if (!applier.States.TryExportRecord(key, out KeyRecord record, out Exception? failure))
            {
                return StoredResult.Failed(applier.Applied, failure);
            }

            // The caller may know the contract of another build.
            writer.String(applier.Type.Schema.Text);
            writer.Int32(record.Bytes.Length);
            writer.Bytes(record.Bytes.Span[..Math.Min(record.Bytes.Length, maxBytes)]);
            return null;
        }
        catch (Exception failure) when (ProcessFailure.Is(failure))
        {
            // Looking at a huge state must not halt one replica after another.
            return StoredResult.Failed(applier.Applied, failure);
        }
    }

    private static StoredResult? WriteValue(Call call, AppliedRing applier, long utcTicks, WireWriter writer)
    {
        StoredResult result = applier.Query(call, utcTicks);
        writer.Bytes(result.Value.Span);
        return result.Status == CallStatus.Done ? null : result;
    }
}
