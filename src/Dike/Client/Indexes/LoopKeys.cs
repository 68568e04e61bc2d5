using System.IO.Hashing;

namespace Dike.Client;

/// <summary>
/// Decides which entries a loop over an index meets. The loop may move and create entries, so its position does not tell. It lists its keys once,
/// and then meets exactly those. A caller may want only the first of many keys, so a long listing is put off, and the keys that were met are
/// remembered until then. Pure.
/// </summary>
internal sealed class LoopKeys
{
    /// <summary>A page of a listing. One is enough for the first attempt.</summary>
    public const int PageKeys = 1_024 + 1;

    /// <summary>How many keys each attempt may list. The next attempt comes when the loop has met so many.</summary>
    private static readonly int[] Attempts = [PageKeys - 1, 65_536, int.MaxValue];

    // The keys that were met, or from the listing on those that are still to be met.
    private HashSet<(ulong, ulong)> _keys = [];
    private int _attempt;

    public bool IsListed { get; private set; }

    public long Met { get; private set; }

    public bool NeedsListing => !IsListed && (_attempt == 0 || Met >= Attempts[_attempt - 1]);

    /// <summary>How many keys the next attempt may list.</summary>
    public int MostListed => Attempts[_attempt];

    public bool IsDone => IsListed && _keys.Count == 0;

    /// <summary>Whether the loop takes this entry. It then takes no other entry of that key.</summary>
    public bool TryMeet(ReadOnlySpan<byte> entry)
    {
        bool isNew = IsListed ? _keys.Remove(IdOf(entry)) : _keys.Add(IdOf(entry));
        Met += isNew ? 1 : 0;
        return isNew;
    }

    /// <summary>Whether the loop would take this entry.</summary>
    public bool Awaits(ReadOnlySpan<byte> entry) => IsListed == _keys.Contains(IdOf(entry));

    /// <summary>Takes all matches, unless more than <paramref name="most"/> of them are still to be met.</summary>
    public async Task ListAsync(IAsyncEnumerable<ReadOnlyMemory<byte>> entries, int most)
    {
        HashSet<(ulong, ulong)> left = [];
        await foreach (ReadOnlyMemory<byte> entry in entries.ConfigureAwait(false))
        {
            (ulong, ulong) id = IdOf(entry.Span);
            if (!_keys.Contains(id) && left.Add(id) && left.Count > most)
            {
                _attempt++;
                return;
            }
        }

        _keys = left;
        IsListed = true;
    }

    private static (ulong, ulong) IdOf(ReadOnlySpan<byte> entry)
    {
        UInt128 hash = XxHash128.HashToUInt128(IndexEncoding.KeyBytesOf(entry));
        return ((ulong)(hash >> 64), (ulong)hash);
    }
}
