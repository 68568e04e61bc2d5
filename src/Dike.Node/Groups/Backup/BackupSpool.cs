using System.Buffers;
using Dike.Backup;
using Dike.Wire;

namespace Dike.Node.Groups.Backup;

/// <summary>The first byte of an item, after its length. Ordinals of backup files and of the log: never reused.</summary>
internal enum BackupItemKind : byte
{
    /// <summary>Key, exported state.</summary>
    State = 1,

    /// <summary>Key, due time, method, arguments.</summary>
    Timer = 2,

    /// <summary>An empty key, then an idempotency record.</summary>
    Idempotency = 3,
}

/// <summary>
/// The pages of one backup on one node. States are exported as the client reads, one group after the other. A key that is about to change is
/// exported at once and leaves with the next page, so memory stays small as long as the client keeps up.
/// </summary>
internal sealed class BackupSpool(int pageBytes, long maxBytes)
{
    /// <summary>How much one read exports, unless a single state is larger. Commands wait meanwhile.</summary>
    private const int BytesPerRead = 256 << 10;

    private readonly SortedDictionary<int, PartitionSummary> _summaries = [];
    private readonly Queue<GroupCapture> _unfinished = new();
    private readonly Queue<ArrayBufferWriter<byte>> _pages = new();
    private readonly Stack<ArrayBufferWriter<byte>> _spare = new();
    private (ArrayBufferWriter<byte> Page, WireWriter Writer)? _open;
    private long _firstPage;
    private long _queuedBytes;
    private long _largestItem;

    /// <summary>Why the backup cannot be completed, or null.</summary>
    public string? Failure { get; private set; }

    /// <summary>When the client last asked for something.</summary>
    public long UsedAtMs { get; set; }

    /// <summary>What counts against the limit besides the pages. It is negative where states are exempt.</summary>
    public long OtherBytes { get; set; }

    /// <summary>Adds a group as it is now, unless it was added before.</summary>
    public PartitionSummary Capture(Applier applier, string node)
    {
        int group = applier.Description.Group.Value;
        if (!_summaries.TryGetValue(group, out PartitionSummary? summary))
        {
            _summaries.Add(group, summary = GroupCapture.Summarize(applier, node));
            _unfinished.Enqueue(new GroupCapture(applier, this));
        }

        return summary;
    }

    /// <summary>The last page again, or the next one. It is valid until the next call, and empty at the end or after a failure.</summary>
    public bool TryRead(long number, out ReadOnlyMemory<byte> page)
    {
        if (number == _firstPage + 1 && _pages.TryDequeue(out ArrayBufferWriter<byte>? read))
        {
            _open = _pages.Count == 0 ? null : _open;
            _firstPage++;
            _queuedBytes -= read.WrittenCount;
            read.ResetWrittenCount();
            _spare.Push(read);
        }

        while (Failure is null && _queuedBytes < Math.Min(BytesPerRead, pageBytes) && _unfinished.TryPeek(out GroupCapture? capture))
        {
            if (!capture.ExportNext() && Failure is null)
            {
                _unfinished.Dequeue().Detach();
            }
        }

        // A page must not grow once it may have been sent.
        _open = _pages.Count > 1 ? _open : null;
        page = _pages.TryPeek(out ArrayBufferWriter<byte>? first) ? first.WrittenMemory : default;
        return number == _firstPage;
    }

    /// <summary>Adds an item that is given in two pieces, so that a large state is copied only once.</summary>
    public void Add(int group, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body)
    {
        _largestItem = Math.Max(_largestItem, body.Length);
        Append(group, head, endsItem: body.IsEmpty);
        Append(group, body, endsItem: true);
        CheckLimit();
    }

    public void CheckLimit()
    {
        if (_queuedBytes + OtherBytes - _largestItem > maxBytes)
        {
            End($"keys changed faster than they were copied, and the node set aside more than {maxBytes} bytes. "
                + "Use a faster destination, or raise --max-node-memory (BackupOptions.MaxNodeMemoryBytes)");
        }
    }

    /// <summary>Frees everything.</summary>
    public void End(string reason)
    {
        Failure ??= reason;
        while (_unfinished.TryDequeue(out GroupCapture? capture))
        {
            capture.Detach();
        }

        _pages.Clear();
        _spare.Clear();
        _open = null;
    }

    private void Append(int group, ReadOnlySpan<byte> bytes, bool endsItem)
    {
        while (!bytes.IsEmpty)
        {
            if (_open is not var (page, writer) || page.WrittenCount + BackupChunk.HeaderBytes >= pageBytes)
            {
                page = _spare.Count > 0 ? _spare.Pop() : new ArrayBufferWriter<byte>(pageBytes);
                writer = new WireWriter(page);
                _pages.Enqueue(page);
                _open = (page, writer);
            }

            int count = Math.Min(bytes.Length, pageBytes - page.WrittenCount - BackupChunk.HeaderBytes);
            BackupChunk.Write(writer, group, endsItem && count == bytes.Length, bytes[..count]);
            _queuedBytes += BackupChunk.HeaderBytes + count;
            bytes = bytes[count..];
        }
    }
}
