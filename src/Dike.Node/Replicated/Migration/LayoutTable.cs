using System.IO.Hashing;
using System.Text;

namespace Dike.Node.Replicated;

/// <summary>
/// The layouts that stored results and prepared transactions name, by their hashes. A layout is the schema text of one or more machines. If it
/// lacks the group's own machine, that has the layout of the current revision; 0 names the empty text. Replicated state.
/// </summary>
internal sealed class LayoutTable(SessionTable sessions, TransactionTable transactions)
{
    /// <summary>Names no text: the value cannot be read any more.</summary>
    public const ulong Lost = 1;

    /// <summary>Finding the unused layouts reads every result, so between switches it is done only at each multiple of this count.</summary>
    private const int PruneEvery = 64;

    private readonly SortedDictionary<ulong, string> _texts = [];

    /// <summary>In the order of their ids.</summary>
    public IReadOnlyDictionary<ulong, string> All => _texts;

    /// <summary>The memory of the texts. Not replicated.</summary>
    public long Bytes { get; private set; }

    /// <summary>The layout of a call that is made now.</summary>
    public static ulong IdOf(uint method, ReadOnlySpan<byte> arguments)
    {
        DescribedParts.Strip(method, arguments, out ReadOnlySpan<byte> text);
        return IdOf(text);
    }

    /// <summary>Null for <see cref="Lost"/>.</summary>
    public string? Find(ulong id) => id == 0 ? "" : _texts.GetValueOrDefault(id);

    public ulong Add(string text)
    {
        ulong id = IdOf(Encoding.UTF8.GetBytes(text));
        Bytes += sizeof(char) * (text.Length - _texts.GetValueOrDefault(id, "").Length);
        _texts[id] = text;
        return id;
    }

    /// <summary>Keeps the layout that a command brings, if it is a transaction of several machines.</summary>
    public ulong Add(in LogEntry entry)
    {
        DescribedParts.Strip(entry.Method, entry.Arguments.Span, out ReadOnlySpan<byte> text);
        ulong id = IdOf(text);
        if (Find(id) is not null)
        {
            return id;
        }

        if ((_texts.Count + 1) % PruneEvery == 0)
        {
            Prune();
        }

        return Add(Encoding.UTF8.GetString(text));
    }

    /// <summary>Notes in a new result which command it belongs to.</summary>
    public StoredResult Sign(StoredResult result, in LogEntry entry)
    {
        result.Print = CallFingerprint.Of(entry);
        if (entry.Method == MachineContract.TransactionTag && Add(entry) is not 0 and ulong id)
        {
            result.PrintLayout = result.ValueLayout = id;
        }

        return result;
    }

    public void Clear()
    {
        _texts.Clear();
        Bytes = 0;
    }

    /// <summary>Drops the layouts that nothing names.</summary>
    public void Prune()
    {
        IReadOnlyCollection<PreparedTransaction> prepared = transactions.Prepared;
        HashSet<ulong> named = StoredResult.LayoutsOf(sessions.Sorted().SelectMany(session => session.Open.ToArray(), (_, open) => open.Result)
            .Concat(prepared.SelectMany(one => one.Effects?.Output.Answers ?? [], (_, answer) => answer.Result)));
        named.UnionWith(sessions.Idempotency.Layouts(forBackup: false));
        foreach (ulong id in _texts.Keys.Except(named).Except(prepared.Select(one => one.Layout)).ToArray())
        {
            Bytes -= sizeof(char) * _texts[id].Length;
            _texts.Remove(id);
        }
    }

    private static ulong IdOf(ReadOnlySpan<byte> text) => text.IsEmpty ? 0 : Math.Max(XxHash3.HashToUInt64(text), Lost + 1);
}
