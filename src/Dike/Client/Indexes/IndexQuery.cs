using System.Buffers.Text;
using System.IO.Hashing;
using System.Text;
using Dike.Wire;

namespace Dike.Client;

/// <summary>What a look-up asks for, and its cursors. It needs no generated code, and takes values as <see cref="IndexValues"/> does.</summary>
internal sealed record IndexQuery
{
    /// <summary>Follows the format of a <see cref="PageCursor"/>, which so refuses these cursors.</summary>
    private const byte CursorFormat = 2;

    private const int CursorHeadBytes = 1 + sizeof(ulong);

    private readonly IndexDefinition _index;
    private readonly IndexMember? _next;
    private readonly byte[] _equal;

    /// <param name="index">The index.</param>
    /// <param name="equal">The values of its leading members.</param>
    /// <exception cref="ArgumentException">They do not fit.</exception>
    public IndexQuery(IndexDefinition index, IReadOnlyList<object?> equal)
    {
        if (equal.Count > index.Members.Length)
        {
            throw new ArgumentException($"The look-up has {equal.Count} values, which is more than the index {index} has members. Nothing was sent.");
        }

        _index = index;
        _next = equal.Count < index.Members.Length ? index.Members[equal.Count] : null;
        _equal = [];
        for (int position = 0; position < equal.Count; position++)
        {
            byte[] value = IndexValues.Encode(index.Members[position], equal[position]);
            _equal = position == 0 ? value : [.. _equal, .. value];
        }

        Range = new IndexRange(index.Name, index.Text, _equal, IndexEncoding.After(_equal), IsDescending: false);
    }

    public IndexRange Range { get; private init; }

    /// <summary>From what an operator has typed. Among the leading values, <c>null</c> is null, and <c>"null"</c> is that word.</summary>
    /// <exception cref="ArgumentException">A value does not fit.</exception>
    public static IndexQuery Parse(IndexDefinition index, IEnumerable<string?> equal, string? from, string? before, bool isDescending)
    {
        var query = new IndexQuery(index, [.. equal.Select(text => text switch { "null" => null, "\"null\"" => "null", _ => text })]);
        query = from is null ? query : query.Bound(from, isUpper: false, isIncluded: true);
        query = before is null ? query : query.Bound(before, isUpper: true, isIncluded: false);
        return isDescending ? query.Descending() : query;
    }

    public IndexQuery Descending() => this with { Range = Range with { IsDescending = true } };

    /// <summary>Narrows the range of the next member. As in C#, null is within no bound.</summary>
    /// <exception cref="ArgumentException">The value cannot be a bound.</exception>
    public IndexQuery Bound(object value, bool isUpper, bool isIncluded)
    {
        ArgumentNullException.ThrowIfNull(value);
        if (_next is null)
        {
            throw new ArgumentException($"The look-up has a value for every member of {_index}, so none is left for a range. Nothing was sent.");
        }

        if (value is string { Length: > IndexEncoding.SortedChars })
        {
            throw new ArgumentException($"A bound for {_next.Path} may have at most {IndexEncoding.SortedChars} characters. Nothing was sent.");
        }

        byte[] at = [.. _equal, .. IndexValues.Encode(_next, value)];
        byte[] edge = isUpper == isIncluded ? IndexEncoding.After(at) : at;
        return this with { Range = isUpper ? Range.From([.. _equal, IndexEncoding.NotNull]).Before(edge) : Range.From(edge) };
    }

    /// <summary>The checksum leaves the bounds out, because one such as "since an hour ago" differs on every page.</summary>
    public string CursorOf(ReadOnlySpan<byte> entry)
    {
        byte[] checksum = XxHash3.Hash([.. Encoding.UTF8.GetBytes($"{Range.Name} {Range.Definition} {Range.IsDescending}"), .. _equal, .. entry]);
        return Base64Url.EncodeToString([CursorFormat, .. checksum, .. entry]);
    }

    /// <exception cref="ArgumentException">No page of this look-up has given the cursor.</exception>
    public IndexRange RangeAfter(string? cursor)
    {
        if (string.IsNullOrEmpty(cursor))
        {
            return Range;
        }

        byte[] bytes = new byte[Math.Clamp(cursor.Length, CursorHeadBytes, IndexEncoding.MaxEntryBytes)];
        Base64Url.DecodeFromChars(cursor, bytes, out _, out int length);
        byte[] entry = bytes[CursorHeadBytes..Math.Max(length, CursorHeadBytes)];
        return CursorOf(entry) == cursor ? Range.Past(entry) : throw PageErrors.Mark(new ArgumentException(
            $"The cursor is damaged, belongs to another look-up, or is from before a change of the index {_index.Name}. "
            + "Start again with the first page. Nothing was sent.",
            nameof(cursor)));
    }
}
