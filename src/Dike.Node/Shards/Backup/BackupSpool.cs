using System.Buffers;
using Dike.Backup;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Shards.Backup;

/// <summary>
/// The pages of one backup on one node. States are exported as the client reads, one group after the other. A key that is about to change is
/// exported at once and leaves with the next page, so memory stays small as long as the client keeps up.
/// All apply shards add to it. They export outside its lock, so a slow export holds up no other.
/// </summary>
internal sealed class BackupSpool(int pageBytes, long maxBytes)
{
    /// <summary>How much one read exports, unless a single state is larger. Commands wait meanwhile.</summary>
    private const int BytesPerRead = 256 << 10;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<int, PartitionSummary> _summaries = [];
    private readonly Queue<GroupCapture> _unfinished = new();
    private readonly Queue<ArrayBufferWriter<byte>> _pages = new();
    private readonly Stack<ArrayBufferWriter<byte>> _spare = new();
    private (ArrayBufferWriter<byte> Page, WireWriter Writer)? _open;
    private long _firstPage;
    private long _queuedBytes;
    private long _largestItem;
    private long _otherBytes;

    /// <summary>Why the backup cannot be completed, or null.</summary>
    public string? Failure { get; private set; }

    /// <summary>When the client last asked for something.</summary>
    public long UsedAtMs { get; set; }

    /// <summary>The capture that must export more before the next page is read, or null.</summary>
    public GroupCapture? Wanted
    {
        get
        {
            lock (_gate)
            {
                return Failure is null && _queuedBytes < Math.Min(BytesPerRead, pageBytes) && _unfinished.Count > 0 ? _unfinished.Peek() : null;
            }
        }
    }

    /// <summary>Counts bytes against the limit besides the pages. They are negative where states are exempt.</summary>
    public void Count(long bytes) => Interlocked.Add(ref _otherBytes, bytes);

    /// <summary>Adds a group as it is now, unless it was added before.</summary>
    public PartitionSummary Capture(AppliedRing applier, string node, RingParts parts = RingParts.All)
    {
        int group = applier.Description.Group.Value;
        lock (_gate)
        {
            if (!_summaries.TryGetValue(group, out PartitionSummary? summary))
            {
                var capture = new GroupCapture(applier, this, node, parts);
                _summaries.Add(group, summary = capture.Summary);
                _unfinished.Enqueue(capture);
            }

            return summary;
        }
    }

    /// <summary>Null unless the group was captured.</summary>
    public PartitionSummary? SummaryOf(int group)
    {
        lock (_gate)
        {
            return _summaries.GetValueOrDefault(group);
        }
    }

    /// <summary>Stays at the last page, or moves on to the next one. False for any other.</summary>
    public bool TrySeek(long number)
    {
        lock (_gate)
        {
            if (number == _firstPage + 1 && _pages.TryDequeue(out ArrayBufferWriter<byte>? read))
            {
                _open = _pages.Count == 0 ? null : _open;
                _firstPage++;
                _queuedBytes -= read.WrittenCount;
                read.ResetWrittenCount();
                _spare.Push(read);
            }

            return number == _firstPage;
        }
    }

    /// <summary>Exports while the capture is <see cref="Wanted"/>. Called by whoever has its group.</summary>
    public void Fill(GroupCapture capture)
    {
        while (Wanted == capture)
        {
            if (!capture.ExportNext())
            {
                lock (_gate)
                {
                    _unfinished.TryDequeue(out _);
                    capture.Detach();
                }
            }
        }
    }

    /// <summary>The current page. It is valid until the next seek, and empty at the end or after a failure.</summary>
    public ReadOnlyMemory<byte> Read()
    {
        lock (_gate)
        {
            // A page must not grow once it may have been sent.
            _open = _pages.Count > 1 ? _open : null;
            return _pages.TryPeek(out ArrayBufferWriter<byte>? first) ? first.WrittenMemory : default;
        }
    }

    /// <summary>Adds an item that is given in two pieces, so that a large state is copied only once.</summary>
    public void Add(int group, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body)
    {
        lock (_gate)
        {
            _largestItem = Math.Max(_largestItem, body.Length);
            Append(group, head, endsItem: body.IsEmpty);
            Append(group, body, endsItem: true);
            CheckLimit();
        }
    }

    public void CheckLimit()
    {
        lock (_gate)
        {
            if (_queuedBytes + Volatile.Read(ref _otherBytes) - _largestItem > maxBytes)
            {
                End($"keys changed faster than they were copied, and the node set aside more than {maxBytes} bytes. "
                    + "Use a faster destination, or raise --max-node-memory (BackupOptions.MaxNodeMemoryBytes)");
            }
        }
    }

    /// <summary>Frees everything.</summary>
    public void End(string reason)
    {
        lock (_gate)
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
