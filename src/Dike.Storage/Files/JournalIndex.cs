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
    private string _directory = "";
    private long _segment;
    private long _next;
    private long _lsn;

    /// <summary>The records that are noted from now on are those of the batch that starts with this block.</summary>
    public void Enter(Segment segment, int block, long lsn)
    {
        _directory = _segment == 0 ? Path.GetDirectoryName(segment.Path)! : _directory;
        (_segment, _next, _lsn) = (segment.Header.Number, (long)block * BlockFormat.PayloadBytes, lsn);
    }

    /// <summary>The next records of the batch are synced, and take so many bytes each.</summary>
    public void Note(ReadOnlySpan<LogRecord> records, ReadOnlySpan<int> lengths)
    {
        CollectionsMarshal.SetCount(_places, records.Length);
        Span<Place> places = CollectionsMarshal.AsSpan(_places);
        Invariant.Require(_segment > 0 && lengths.Length == records.Length, $"{records.Length} records with {lengths.Length} lengths in segment {_segment}");
        for (int i = 0; i < records.Length; i++)
        {
            places[i] = new Place(_segment, _next, lengths[i]);
            _next += lengths[i];
            (GroupId group, ConfigurationId configuration) = (records[i].Group, records[i].Write.Configuration);
            ref GroupSpan span = ref CollectionsMarshal.GetValueRefOrAddDefault(_spans, group, out bool isKnown);
            span.Configuration = configuration.CompareTo(span.Configuration) > 0 ? configuration : span.Configuration;
            (span.Group, span.FirstLsn, span.LastLsn) = (group, isKnown ? span.FirstLsn : _lsn, _lsn);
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
        using var reader = new Reader(files, _directory, group);
        return _entries.Read(group, first, last, reader.Read);
    }

    /// <param name="Segment">The number of the record's segment: with a reference in it, the collector would have to go through every place.</param>
    /// <param name="At">Where it starts, if the payloads of all blocks of the segment stood behind each other.</param>
    /// <param name="Bytes">How many it takes.</param>
    private readonly record struct Place(long Segment, long At, int Bytes);

    /// <summary>Reads parts of records one after the other. Most follow each other in one file, so it keeps the blocks that it read last.</summary>
    private sealed class Reader(IFileSystem files, string directory, GroupId group) : IDisposable
    {
        private readonly byte[] _blocks = new byte[16 * BlockFormat.BlockBytes];
        private long _segment;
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

        private bool Open(long segment)
        {
            if (segment != _segment)
            {
                Dispose();
                (_segment, _file, _count) = (segment, null, 0);
                try
                {
                    _file = files.Open(JournalFiles.SegmentPath(directory, segment), writable: false);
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
