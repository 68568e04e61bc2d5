using System.Buffers;
using System.Text;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// One page of the comparison of a replica's indexes with its states. The first pass looks for the entries of each state. Then a pass for
/// each index looks for the state of each entry. Live machines are exported anew, so a change that was never packed shows too.
/// </summary>
internal sealed class IndexAudit(StateTable states)
{
    /// <summary>What reading one key counts for.</summary>
    private const int BytesPerKey = 1 << 10;

    private readonly LocalIndex[] _indexes = [.. states.Indexes?.Open.Where(index => index.IsBuilt) ?? []];
    private long _budget = Scans.ImportBytes;
    private string? _problem;

    /// <param name="position">Empty at first, then the number of the pass and the key or entry at which it continues.</param>
    /// <param name="writer">Takes the answer.</param>
    public void WritePage(byte[] position, WireWriter writer)
    {
        byte pass = position.FirstOrDefault();
        byte[] first = [.. position.Skip(1)];
        byte[]? next = _indexes.Length == 0 || pass > _indexes.Length ? null
            : pass == 0 ? CheckStates(first)
            : CheckEntries(_indexes[pass - 1], first);
        if (_problem is not null)
        {
            states.Indexes!.Layers?.DropIndexes();
            states.Indexes.Discard();
        }

        writer.String(_problem is null ? "" : $"{_problem} The replica now builds its indexes again. Check again, and report this as a bug.");
        writer.Bytes(next is not null ? [pass, .. next] : pass < _indexes.Length ? [(byte)(pass + 1)] : []);
    }

    private static bool HasEntries(LocalIndex index, string key, ReadOnlySpan<byte> state)
    {
        if (index.Reader.Definition.Collection < 0)
        {
            return state.IsEmpty || index.Entries.Find(index.Reader.EntryOf(key, state, new ArrayBufferWriter<byte>()).ToArray()) is not null;
        }

        KeyEntries wanted = index.Reader.EntriesOf(key, state);
        return Enumerable.Range(0, wanted.Count)
            .All(place => index.Entries.Find(wanted.EntryAt(place)) is { } found && found.Details.IsSame(wanted.DetailsAt(place)));
    }

    private byte[]? CheckStates(byte[] first)
    {
        foreach (string key in states.KeysFrom(Encoding.UTF8.GetString(first)))
        {
            if (_budget <= 0)
            {
                return Encoding.UTF8.GetBytes(key);
            }

            ReadOnlyMemory<byte> state = StateOf(key);
            if (Array.Find(_indexes, index => !HasEntries(index, key, state.Span)) is { } wrong)
            {
                _problem ??= $"The index {wrong.Reader.Definition.Name} lacks the entry of key '{ErrorText.ShortKey(key)}'.";
            }
        }

        return null;
    }

    private byte[]? CheckEntries(LocalIndex index, byte[] first)
    {
        foreach (IndexEntry entry in index.Entries.Scan(first, [byte.MaxValue]).Select(one => one.Assembled()))
        {
            if (_budget <= 0)
            {
                return entry.Bytes.ToArray();
            }

            string key = IndexEncoding.KeyOf(entry.Bytes.Span);
            if (!IsCurrent(index, key, entry))
            {
                _problem ??= $"The index {index.Reader.Definition.Name} has an outdated entry of key '{ErrorText.ShortKey(key)}'.";
            }
        }

        return null;
    }

    /// <summary>Only a key's first item is compared with its state. The entry of each item vouches for the next.</summary>
    private bool IsCurrent(LocalIndex index, string key, IndexEntry entry)
    {
        ReadOnlySpan<byte> bytes = entry.Bytes.Span;
        if (index.Reader.Definition.Collection < 0)
        {
            return index.Reader.EntryOf(key, StateOf(key).Span, new ArrayBufferWriter<byte>()).SequenceEqual(bytes);
        }

        ItemDetails details = entry.Details;
        if (details.Previous.IsEmpty)
        {
            return index.Reader.EntriesOf(key, StateOf(key).Span) is { Count: > 0 } wanted && wanted.CompareAt(0, bytes) == 0;
        }

        _budget -= BytesPerKey;
        byte[] previous = IndexEncoding.Replace(bytes, details.Head.Length + details.Item.Length, [.. details.Head, .. details.Previous]);
        return index.Entries.Find(previous) is { } found && found.Details.Next.SequenceEqual(details.Item);
    }

    private ReadOnlyMemory<byte> StateOf(string key)
    {
        ReadOnlyMemory<byte> state = states.Contains(key) && states.TryExportRecord(key, out KeyRecord record, out _) ? record.Bytes : default;
        _budget -= BytesPerKey + (long)state.Length;
        return state;
    }
}
