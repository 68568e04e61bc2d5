using System.Collections.Immutable;
using System.Text;

namespace Dike.Wire;

/// <summary>What a query wants other than its value for one key. Ordinals of the wire.</summary>
internal enum ScanKind : byte
{
    /// <summary>The number of keys, as Int64. Names no method.</summary>
    Count = 1,

    /// <summary>A page: for each key true and the key, then false, then whether there may be more. Names no method.</summary>
    Keys = 2,

    /// <summary>A page as of <see cref="Keys"/>, with the query's value behind each key. If the last key was skipped, it ends the page.</summary>
    Values = 3,

    /// <summary>From a replica that has applied <see cref="Scan.ReadIndex"/>: the hash of the key's state as text, then the value.</summary>
    Replica = 4,

    /// <summary>An <see cref="EventPage"/> of the call's key. Names no method; the arguments are an <see cref="EventRange"/>.</summary>
    KeyEvents = 5,

    /// <summary>The same for all keys of the partition.</summary>
    PartitionEvents = 6,

    /// <summary>The <see cref="FeedPosition"/> of the last event, then the value, each after its length.</summary>
    ValueInFeed = 7,

    /// <summary>As <see cref="Keys"/>, for an operator.</summary>
    InspectKeys = 8,

    /// <summary>For an operator: the schema, the state's length as Int32, and its first <see cref="Scan.Limit"/> KiB. Empty if it has none.</summary>
    InspectState = 9,

    /// <summary>Of an <see cref="IndexRange"/>: a number of entries as Int64, then the last of them if more may follow, or else no bytes.</summary>
    IndexCount = 10,

    /// <summary>For each entry true and its bytes, then false, then the last entry that was read if more may follow, or else no bytes.</summary>
    IndexKeys = 11,

    /// <summary>As <see cref="IndexKeys"/>, with the query's value after each entry.</summary>
    IndexValues = 12,

    /// <summary>As <see cref="IndexKeys"/>, for an operator.</summary>
    InspectIndex = 13,

    /// <summary>From one replica: what is wrong with its indexes, then the next call's <see cref="IndexRange.First"/>. Each may be empty.</summary>
    CheckIndexes = 14,

    /// <summary>For an operator: the timers and outbox entries of the call's key, as a <c>KeyWork</c>.</summary>
    InspectWork = 15,

    /// <summary>A <see cref="KeyOutcome"/> for each of the first <see cref="Scan.Keys"/>, and at least for one.</summary>
    ChosenKeys = 16,

    /// <summary>
    /// Of an <see cref="IndexSelection"/>: as <see cref="IndexKeys"/>. Then the number of skipped matches as Int64, and the last of them. Then the
    /// count of all as <see cref="IndexCount"/> has it. Then a list of the rejected entries, each after its place in the page as Int32.
    /// </summary>
    SelectKeys = 20,

    /// <summary>As <see cref="SelectKeys"/>, with the query's value after each entry.</summary>
    SelectValues = 21,

    /// <summary>Of an <see cref="IndexSelection"/>: as <see cref="IndexCount"/>.</summary>
    SelectCount = 22,

    /// <summary>
    /// For each value of the next member: true, its encoded and its stored bytes, and a number of keys as Int64. Then false, and the next call's
    /// <see cref="IndexRange.First"/> if more may follow. That call may add to the last number.
    /// </summary>
    SelectDistinct = 23,

    /// <summary>Only on the wire, from feature level 8: the <see cref="IndexRange.Filters"/>, and then the scan that has them.</summary>
    Filtered = 24,

    /// <summary>The answer to the <see cref="UniqueQuestion"/> in the arguments. It waits for no lock, because its holder may be asking.</summary>
    UniqueOfKey = 40,

    /// <summary>The same for a question whose answer lists keys.</summary>
    UniqueOfPartition = 41,

    /// <summary>From feature level 8: an <see cref="OwnerAnswer"/> by the claim in the ring's own log. Names no method. Waits for no lock.</summary>
    OwnerKey = 42,

    /// <summary>As <see cref="OwnerKey"/>, with the owner's outcome of the query.</summary>
    OwnerValue = 43,

    /// <summary>As <see cref="OwnerValue"/>, if the call's key holds the value. It reads no claim, and waits like a query of that key.</summary>
    HolderValue = 44,

    /// <summary>For an operator: an <c>AttemptReport</c> for each pending effect of the call's key.</summary>
    InspectAttempts = 50,

    /// <summary>For an operator, from feature level 8: a <c>PartitionSize</c> without the names of its keys.</summary>
    Sizes = 60,

    /// <summary>The same with the names. A node that may not show them answers as to <see cref="Sizes"/>.</summary>
    NamedSizes = 61,
}

/// <summary>The end of a <see cref="Call"/> that is part of a query to all partitions or replicas.</summary>
/// <param name="Kind">What it wants.</param>
/// <param name="Prefix">What the keys of a page begin with.</param>
/// <param name="After">The last key of the page before; empty for the first page.</param>
/// <param name="ReadIndex">The slot that a replica must have applied; if negative, see <see cref="Limited"/>.</param>
internal sealed record Scan(ScanKind Kind, string Prefix = "", string After = "", long ReadIndex = 0)
{
    /// <summary>The most keys that a node looks at for one answer: commands wait meanwhile.</summary>
    public const int MostKeys = 1_024;

    /// <summary>Set for the kinds from <see cref="ScanKind.IndexCount"/> to <see cref="ScanKind.CheckIndexes"/>, and for selections.</summary>
    public IndexRange? Index { get; init; }

    /// <summary>Set for <see cref="ScanKind.ChosenKeys"/>.</summary>
    public ChosenKeys? Keys { get; init; }

    /// <summary>Set for the kinds from <see cref="ScanKind.OwnerKey"/> to <see cref="ScanKind.HolderValue"/>.</summary>
    public OwnerQuestion? Owner { get; init; }

    public bool NamesMethod =>
        ListsValues || Kind is ScanKind.Replica or ScanKind.ValueInFeed or ScanKind.ChosenKeys or ScanKind.OwnerValue or ScanKind.HolderValue;

    public bool ReadsClaim => Kind is ScanKind.OwnerKey or ScanKind.OwnerValue;

    public bool ListsValues => Kind is ScanKind.Values or ScanKind.IndexValues or ScanKind.SelectValues;

    /// <summary>Whether it reads only the call's key.</summary>
    public bool IsForKey => Kind is ScanKind.Replica or ScanKind.KeyEvents or ScanKind.ValueInFeed or ScanKind.InspectState or ScanKind.UniqueOfKey
        or ScanKind.HolderValue || InspectsOutbox;

    public bool InspectsOutbox => Kind is ScanKind.InspectWork or ScanKind.InspectAttempts;

    public bool IsAboutUnique => Kind is ScanKind.UniqueOfKey or ScanKind.UniqueOfPartition;

    public bool IsAboutSizes => Kind is ScanKind.Sizes or ScanKind.NamedSizes;

    public bool Inspects => Kind is ScanKind.InspectKeys or ScanKind.InspectState or ScanKind.InspectIndex || InspectsOutbox
        || Index is { Selection.Inspects: true };

    public bool ReadsEvents => Kind is ScanKind.KeyEvents or ScanKind.PartitionEvents;

    /// <summary>A count with a prefix asks only for the slot of its answer, and gets 0.</summary>
    public bool AsksOnlyForSlot => Kind == ScanKind.Count && Prefix.Length > 0;

    /// <summary>The most keys that an answer lists.</summary>
    public int Limit => ReadIndex < 0 ? (int)Math.Clamp(~ReadIndex >> 1, 1, MostKeys) : MostKeys;

    /// <summary>Whether keys whose query rejects are left out.</summary>
    public bool SkipsRejected => ReadIndex < 0 && (~ReadIndex & 1) == 1;

    /// <summary>What it adds to a call.</summary>
    public int Bytes => (2 * sizeof(uint)) + sizeof(long) + Encoding.UTF8.GetByteCount(Prefix) + Encoding.UTF8.GetByteCount(After)
        + (Index?.Bytes ?? 0) + (Keys?.Bytes ?? 0) + (Owner?.Bytes ?? 0);

    /// <summary>Both travel as a negative read index.</summary>
    public Scan Limited(int limit, bool skipsRejected) => this with { ReadIndex = ~((2L * limit) + (skipsRejected ? 1 : 0)) };

    public static Scan? Read(ref WireReader reader)
    {
        var kind = (ScanKind)reader.Byte();
        if (kind != ScanKind.Filtered)
        {
            return Read(kind, ref reader);
        }

        ImmutableArray<IndexRange> filters = IndexRange.ReadFilters(ref reader);
        return Read((ScanKind)reader.Byte(), ref reader) is { Index.Selection: not null } scan
            ? scan with { Index = scan.Index with { Filters = filters } }
            : throw new InvalidFrameException("a scan has filters, and is no selection of an index");
    }

    public static void Write(WireWriter writer, Scan? scan)
    {
        if (scan?.Index is { Filters.IsEmpty: false } range)
        {
            WriteFilters(writer, range.Filters);
        }

        writer.Byte((byte)(scan?.Kind ?? 0));
        if (scan is not null)
        {
            writer.String(scan.Prefix);
            writer.String(scan.After);
            writer.Int64(scan.ReadIndex);
            scan.Index?.Write(writer);
            scan.Keys?.Write(writer);
            scan.Owner?.Write(writer);
        }
    }

    private static Scan? Read(ScanKind kind, ref WireReader reader) => kind > 0
        ? new Scan(kind, reader.String(KeyRing.MaxKeyBytes), reader.String(KeyRing.MaxKeyBytes), reader.Int64())
        {
            Index = kind switch
            {
                >= ScanKind.IndexCount and <= ScanKind.CheckIndexes => IndexRange.Read(ref reader),
                >= ScanKind.SelectKeys and <= ScanKind.SelectDistinct => IndexRange.ReadWithSelection(ref reader),
                _ => null,
            },
            Keys = kind == ScanKind.ChosenKeys ? ChosenKeys.Read(ref reader) : null,
            Owner = kind is >= ScanKind.OwnerKey and <= ScanKind.HolderValue ? OwnerQuestion.Read(ref reader) : null,
        }
        : null;

    // A separate method, or every call would allocate the closure.
    private static void WriteFilters(WireWriter writer, ImmutableArray<IndexRange> filters)
    {
        writer.Byte((byte)ScanKind.Filtered);
        writer.List(filters, filter => filter.Write(writer));
    }
}
