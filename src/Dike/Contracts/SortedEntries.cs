using System.Buffers;
using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Dike;

/// <summary>
/// Puts the encoded entries of a set or dictionary into the order of their bytes. For generated code, which rents one for each such collection that it writes and disposes of it on the
/// same thread; a thread keeps its buffers, so that to write a state allocates nothing.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SortedEntries : IDisposable
{
    /// <summary>A thread does not keep larger buffers: one large state would make those of all threads large.</summary>
    private const int KeptBytes = 1 << 20;

    /// <summary>Entries that so many words have not told apart are compared as wholes: each word is a call more on the stack.</summary>
    private const int MostWords = 8;

    [ThreadStatic]
    private static SortedEntries? s_free;

    private readonly List<(int Start, int Length, int Index)> _entries = [];
    private readonly Comparison<(int Start, int Length, int Index)> _byBytes;
    private ArrayBufferWriter<byte> _buffer = new();
    private ulong[] _words = [];
    private SortedEntries? _next;
    private int _end;
    private bool _isFree;

    private SortedEntries() => _byBytes = (left, right) => _buffer.WrittenSpan.Slice(left.Start, left.Length).SequenceCompareTo(_buffer.WrittenSpan.Slice(right.Start, right.Length));

    /// <summary>Where the entries are written, one behind the other.</summary>
    public ref ArrayBufferWriter<byte> Buffer => ref _buffer;

    /// <summary>How many entries have ended.</summary>
    public int Count => _entries.Count;

    /// <summary>Gives one without entries.</summary>
    /// <returns>It belongs to the caller until that disposes of it.</returns>
    public static SortedEntries Rent()
    {
        SortedEntries rented = s_free ?? new SortedEntries();
        (s_free, rented._next, rented._isFree) = (rented._next, null, false);
        return rented;
    }

    /// <summary>One more entry is complete.</summary>
    /// <param name="end">How many bytes all entries have so far.</param>
    public void End(int end)
    {
        _entries.Add((_end, end - _end, _entries.Count));
        _end = end;
    }

    /// <summary>Sorts the entries, which must all be in the <see cref="Buffer"/> by now.</summary>
    public void Sort()
    {
        if (_words.Length < _entries.Count)
        {
            _words = new ulong[_entries.Capacity];
        }

        Sort(CollectionsMarshal.AsSpan(_entries), _words.AsSpan(0, _entries.Count), MostWords);
    }

    /// <summary>The bytes of an entry.</summary>
    /// <param name="rank">Its place in the order, from 0 to below <see cref="Count"/>.</param>
    /// <returns>Valid until this is disposed of.</returns>
    public ReadOnlySpan<byte> BytesAt(int rank) => _buffer.WrittenSpan.Slice(_entries[rank].Start, _entries[rank].Length);

    /// <summary>Which entry has a place in the order.</summary>
    /// <param name="rank">The place, from 0 to below <see cref="Count"/>.</param>
    /// <returns>How many were written before it.</returns>
    public int IndexAt(int rank) => _entries[rank].Index;

    /// <summary>Gives it back to the thread, unless that has it already.</summary>
    public void Dispose()
    {
        if (!_isFree && _buffer.Capacity <= KeptBytes && _entries.Count <= KeptBytes / 16)
        {
            _buffer.ResetWrittenCount();
            _entries.Clear();
            (_end, _isFree, _next, s_free) = (0, true, s_free, this);
        }
    }

    /// <summary>The next eight bytes as a number that sorts as they do, with zeros behind their end.</summary>
    private static ulong WordOf(ReadOnlySpan<byte> bytes)
    {
        if (!BinaryPrimitives.TryReadUInt64BigEndian(bytes, out ulong word))
        {
            for (int index = 0; index < bytes.Length; index++)
            {
                word |= (ulong)bytes[index] << (8 * (sizeof(ulong) - 1 - index));
            }
        }

        return word;
    }

    /// <summary>
    /// By the first word in which they differ, and those with the same one again by that (most significant digit first; Knuth, The Art of Computer Programming 3, 5.2.5).
    /// Numbers side by side are compared several times as fast as bytes all over a buffer.
    /// </summary>
    private void Sort(Span<(int Start, int Length, int Index)> entries, Span<ulong> words, int wordsLeft)
    {
        if (entries.Length < 2 || wordsLeft == 0)
        {
            entries.Sort(_byBytes);
            return;
        }

        ReadOnlySpan<byte> bytes = _buffer.WrittenSpan, common = bytes.Slice(entries[0].Start, entries[0].Length);
        for (int index = 1; index < entries.Length && !common.IsEmpty; index++)
        {
            common = common[..common.CommonPrefixLength(bytes.Slice(entries[index].Start, entries[index].Length))];
        }

        for (int index = 0; index < entries.Length; index++)
        {
            words[index] = WordOf(bytes.Slice(entries[index].Start + common.Length, entries[index].Length - common.Length));
        }

        words.Sort(entries);
        for (int start = 0, end = 1; end <= entries.Length; end++)
        {
            if (end == entries.Length || words[end] != words[start])
            {
                if (end - start > 1)
                {
                    Sort(entries[start..end], words[start..end], wordsLeft - 1);
                }

                start = end;
            }
        }
    }
}
