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

    private byte[]? CheckStates(byte[] first)
    {
        foreach (string key in states.KeysFrom(Encoding.UTF8.GetString(first)))
        {
            if (_budget <= 0)
            {
                return Encoding.UTF8.GetBytes(key);
            }

            ReadOnlyMemory<byte> state = StateOf(key);
            if (Array.Find(_indexes, index => index.Reader.EntriesOf(key, state.Span).Exists(entry => !index.Entries.Contains(entry))) is { } wrong)
            {
                _problem ??= $"The index {wrong.Reader.Definition.Name} lacks the entry of key '{ErrorText.ShortKey(key)}'.";
            }
        }

        return null;
    }

    private byte[]? CheckEntries(LocalIndex index, byte[] first)
    {
        foreach (ReadOnlyMemory<byte> entry in index.Entries.Scan(first, [byte.MaxValue]))
        {
            if (_budget <= 0)
            {
                return entry.ToArray();
            }

            string key = IndexEncoding.KeyOf(entry.Span);
            if (IndexReader.Search(index.Reader.EntriesOf(key, StateOf(key).Span), entry.ToArray()) < 0)
            {
                _problem ??= $"The index {index.Reader.Definition.Name} has an outdated entry of key '{ErrorText.ShortKey(key)}'.";
            }
        }

        return null;
    }

    private ReadOnlyMemory<byte> StateOf(string key)
    {
        ReadOnlyMemory<byte> state = states.Contains(key) && states.TryExportRecord(key, out KeyRecord record, out _) ? record.Bytes : default;
        _budget -= BytesPerKey + (long)state.Length;
        return state;
    }
}
