using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// Where the journal has the entries of each group, and the way to read them back. It reads only what is asked for, and believes nothing but the record's own checksums:
/// its neighbours may be damaged, and its file may be in use as another segment by now. Filled by recovery, then by the journal thread; read on any thread.
/// </summary>
internal sealed class JournalIndex(IFileSystem files)
{
    private readonly EntryIndex<Place> _entries = new();
    private readonly Dictionary<GroupId, GroupSpan> _spans = [];
    private readonly List<Place> _places = [];
    private Segment? _segment;
    private long _next;
    private long _lsn;

    /// <summary>The records that are noted from now on are those of the batch that starts with this block.</summary>
    public void Enter(Segment segment, int block, long lsn) => (_segment, _next, _lsn) = (segment, (long)block * BlockFormat.PayloadBytes, lsn);

    /// <summary>The next records of the batch are synced, and take so many bytes each.</summary>
    public void Note(ReadOnlySpan<LogRecord> records, ReadOnlySpan<int> lengths)
    {
        CollectionsMarshal.SetCount(_places, records.Length);
        Span<Place> places = CollectionsMarshal.AsSpan(_places);
        for (int i = 0; i < records.Length; i++)
        {
            Invariant.Require(_segment is not null && lengths[i] >= RecordHeader.Bytes, $"a record of {lengths[i]} bytes in {_segment}");
            places[i] = new Place(_segment, _next, lengths[i]);
            _next += lengths[i];
            (GroupId group, ConfigurationId configuration) = (records[i].Group, records[i].Write.Configuration);
            ref GroupSpan span = ref CollectionsMarshal.GetValueRefOrAddDefault(_spans, group, out bool isKnown);
            span = new GroupSpan(group, configuration.CompareTo(span.Configuration) > 0 ? configuration : span.Configuration, isKnown ? span.FirstLsn : _lsn, _lsn);
        }

        _entries.Note(records, places);
    }

    /// <summary>Whose records are where, when all blocks through <paramref name="lsn"/> were noted.</summary>
    public GroupIndex GroupsThrough(long lsn)
    {
        Invariant.Require(_spans.Values.All(span => span.LastLsn <= lsn), $"records behind block {lsn}, through the batch of block {_lsn}");
        return new GroupIndex(lsn, [.. _spans.Values.OrderBy(static span => span.Group.Value)]);
    }

    /// <inheritdoc cref="ILogStore.Read"/>
    public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last)
    {
        using var reader = new Reader(files, group);
        return _entries.Read(group, first, last, reader.Read);
    }

    /// <param name="Segment">The record's segment.</param>
    /// <param name="At">Where it starts, if the payloads of all blocks of the segment stood behind each other.</param>
    /// <param name="Bytes">How many it takes.</param>
    private readonly record struct Place(Segment Segment, long At, int Bytes);

    /// <summary>Reads parts of records one after the other. Most follow each other in one file, so it keeps the blocks that it read last.</summary>
    private sealed class Reader(IFileSystem files, GroupId group) : IDisposable
    {
        private readonly byte[] _blocks = new byte[16 * BlockFormat.BlockBytes];
        private Segment? _segment;
        private IStorageFile? _file;
        private long _firstBlock;
        private int _count;

        public List<EntryBatch> Read(Place place, Slot first, Slot last) => Open(place.Segment) ? RecordEntries.Read(place, place.Bytes, Fill, group, first, last) : [];

        public void Dispose() => _file?.Dispose();

        private bool Fill(Place place, int offset, Span<byte> into)
        {
            for (long at = place.At + offset; !into.IsEmpty;)
            {
                (long block, long skipped) = Math.DivRem(at, BlockFormat.PayloadBytes);
                if (block < _firstBlock || block >= _firstBlock + _count)
                {
                    (_firstBlock, _count) = (block, _file!.Read(_blocks, block * BlockFormat.BlockBytes) / BlockFormat.BlockBytes);
                }

                if (_count == 0)
                {
                    return false;
                }

                int taken = Math.Min(into.Length, BlockFormat.PayloadBytes - (int)skipped);
                _blocks.AsSpan((int)(((block - _firstBlock) * BlockFormat.BlockBytes) + BlockFormat.HeaderBytes + skipped), taken).CopyTo(into);
                into = into[taken..];
                at += taken;
            }

            return true;
        }

        private bool Open(Segment segment)
        {
            if (!ReferenceEquals(segment, _segment))
            {
                Dispose();
                (_segment, _file, _count) = (segment, null, 0);
                try
                {
                    _file = files.Open(segment.Path, writable: false);
                }
                catch (FileNotFoundException)
                {
                    // Given up since the index was asked.
                }
            }

            return _file is not null;
        }
    }
}
