using System.Text;
using Dike.Migration;
using Dike.Wire;
using static System.FormattableString;
using Slot = Dike.Paxos.Slot;

namespace Dike.Node.Replicated;

/// <summary>
/// Rejects a command that takes its key past the limit on index entries. Replicas may declare different indexes, so the ones that count are
/// those that the leader has logged with the batch. Owned by the <see cref="CommandRules"/>.
/// </summary>
internal sealed class IndexLimit(MachineType type, StateTable states)
{
    public const string Code = "index-too-large";

    /// <summary>Of the key and the other members, which each entry repeats, in all indexes together.</summary>
    public const int MostBytes = 16 << 20;

    private const int MostBytesPerChar = 3;

    /// <summary>More than any scalar takes, or the length of a string.</summary>
    private const int MostScalarBytes = 32;

    /// <summary>An entry has only the beginning of a long string.</summary>
    private const int MostValueBytes = MostBytesPerChar * IndexEncoding.SortedChars;

    private string? _logged;
    private Revision? _revision;
    private LoggedIndex[] _indexes = [];

    public bool IsOn => _indexes.Length > 0;

    public static bool IsRefusal(StoredResult result) => result is { Status: CallStatus.Rejected, Code: Code };

    /// <param name="logged">See <see cref="BatchHeader.Indexes"/>.</param>
    /// <param name="revision">The group's revision, or null.</param>
    /// <param name="slot">The slot that is being applied.</param>
    /// <exception cref="GroupHaltedException">This build cannot find a member that the other replicas may count.</exception>
    public void Follow(string? logged, Revision? revision, Slot slot)
    {
        if (logged == _logged && revision == _revision)
        {
            return;
        }

        try
        {
            _indexes = logged is null ? [] : Resolve(logged, revision);
        }
        catch (MigrationException error)
        {
            throw new GroupHaltedException(
                slot,
                $"this build cannot count the leader's index entries, because {error.Message}. Start this node with the leader's build.",
                error);
        }

        _logged = logged;
        _revision = revision;
    }

    /// <summary>What a key has, or null if that is within the limit. Only a key near the limit is exported.</summary>
    public Excess? FindExcess(string key, object machine)
    {
        if (!IsOn)
        {
            return null;
        }

        int keyBytes = Encoding.UTF8.GetByteCount(key);
        if (IsSurelyWithin(keyBytes, machine) || !states.TryExport(machine, out ReadOnlySpan<byte> state, out _))
        {
            return null;
        }

        int[] items = new int[_indexes.Length];
        long[] bytes = new long[_indexes.Length];
        for (int place = 0; place < items.Length; place++)
        {
            (items[place], bytes[place]) = Measure(_indexes[place], keyBytes, state[1..]);
        }

        return items.Max() > type.MostIndexedItems || bytes.Sum() > MostBytes ? new Excess(items, bytes) : null;
    }

    /// <summary>A key may be past the limit from before its index or the limit. It takes every command that does not make that worse.</summary>
    /// <returns>The rejection of a command that has left <paramref name="machine"/>, or null.</returns>
    public StoredResult? Refuse(string key, Excess? before, object machine, Slot slot)
    {
        if (FindExcess(key, machine) is not { } after)
        {
            return null;
        }

        for (int place = 0; place < _indexes.Length; place++)
        {
            if (after.Items[place] > Math.Max(type.MostIndexedItems, before?.Items[place] ?? 0))
            {
                return Reject(
                    slot,
                    Invariant($"the key would have {after.Items[place]:N0} items in the index {_indexes[place].Name}, ")
                    + Invariant($"and the limit is {type.MostIndexedItems:N0}. Keep fewer items in one key, or give each item a key of its own."));
            }
        }

        long bytes = after.Bytes.Sum();
        if (bytes <= Math.Max(MostBytes, before?.Bytes.Sum() ?? 0))
        {
            return null;
        }

        string largest = _indexes[Array.IndexOf(after.Bytes, after.Bytes.Max())].Name;
        return Reject(
            slot,
            Invariant($"the key's index entries would repeat {bytes:N0} bytes, and the limit is {MostBytes >> 20} MiB. ")
            + $"The index {largest} repeats the key and its other members for each item. Keep fewer items in one key, or shorten those members.");
    }

    private static StoredResult Reject(Slot slot, string reason) => StoredResult.Rejected(slot, Code, $"The command was not applied: {reason}");

    private static (int Items, long Bytes) Measure(LoggedIndex index, int keyBytes, ReadOnlySpan<byte> state)
    {
        var tally = new Tally { Repeated = keyBytes };
        try
        {
            index.Items.Reader.Visit(state, tally, static (_, sum) => sum.Items++);
            foreach (LoggedMember other in index.Others)
            {
                other.Reader.Visit(state, tally, static (stored, sum) => sum.Repeated += Math.Min(stored.Length, MostValueBytes));
            }
        }
        catch (MigrationException)
        {
            // Such a state has a single entry, which marks it as unreadable.
            return default;
        }

        return (tally.Items, (long)tally.Items * tally.Repeated);
    }

    private static bool IsItems(LoggedMember member) => member.Path.Contains(IndexMember.Items, StringComparison.Ordinal);

    private static bool Has(MachineSchema schema, IndexMember member)
    {
        try
        {
            _ = new IndexPath(member, schema, schema);
            return true;
        }
        catch (MigrationException)
        {
            return false;
        }
    }

    /// <summary>The leader's build may add members to the group's revision. Other replicas lack those, so they do not count.</summary>
    private LoggedIndex[] Resolve(string logged, Revision? revision)
    {
        MachineSchema own = type.Schema;
        MachineSchema shared = revision is null || revision.Schema == own.Text ? own : MachineSchema.Parse(revision.Schema, type.Contract.Name);
        List<LoggedIndex> indexes = [];
        foreach (string[] words in logged.Split('\n').Select(line => line.Split(' ')))
        {
            LoggedMember[] members =
            [
                .. from path in words.Skip(1)
                   let member = new IndexMember(path, "", null, IgnoresCase: false)
                   where Has(shared, member)
                   select new LoggedMember(path, new IndexPath(member, own, shared)),
            ];
            if (Array.Find(members, IsItems) is { } items)
            {
                indexes.Add(new LoggedIndex(words[0], items, Array.FindAll(members, member => !IsItems(member))));
            }
        }

        return [.. indexes];
    }

    /// <summary>An estimate from above, which only saves the export. So it may differ between builds.</summary>
    private bool IsSurelyWithin(int keyBytes, object machine)
    {
        long bytes = 0;
        foreach (LoggedIndex index in _indexes)
        {
            int items = type.ReadIndexedSize(machine, index.Items.Path);
            if (items < 0 || items > type.MostIndexedItems)
            {
                return false;
            }

            long repeated = keyBytes;
            foreach (LoggedMember other in index.Others)
            {
                long chars = type.ReadIndexedSize(machine, other.Path);
                repeated += chars < 0 ? MostValueBytes : Math.Min(MostScalarBytes + (MostBytesPerChar * chars), MostValueBytes);
            }

            bytes += Math.Max(items, 1) * repeated;
        }

        return bytes <= MostBytes;
    }

    /// <summary>For each logged index, the items of a key and the bytes that their entries repeat.</summary>
    internal sealed record Excess(int[] Items, long[] Bytes);

    private sealed record LoggedMember(string Path, IndexPath Reader);

    private sealed record LoggedIndex(string Name, LoggedMember Items, LoggedMember[] Others);

    private sealed class Tally
    {
        public int Items { get; set; }

        public int Repeated { get; set; }
    }
}
