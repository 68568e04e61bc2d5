using Dike.Node.Packed;
using Dike.Node.Stored;
using Model = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace Dike.Storage.RocksDb.Tests;

/// <summary>The contract of <see cref="IRecordStore"/>. The model holds hexadecimal strings, which sort like their bytes.</summary>
public abstract class RecordStoreCompliance
{
    private static readonly byte[] Alphabet = [0, 1, 0x80, 0xFF];
    private static readonly byte[] AfterAll = [.. Enumerable.Repeat((byte)0xFF, 8)];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Pick(quick: 3, full: 40))];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Seeds))]
    public void RandomCallsAndCrashes_MatchTheModel(int seed)
    {
        var random = new Random(seed);
        IRecordStore store = CrashAndOpen();
        List<Model> sinceFlush = [Model.Empty.WithComparers(StringComparer.Ordinal)];
        for (int step = 0; step < 400; step++)
        {
            switch (random.Next(100))
            {
                case < 3:
                    store = CrashAndOpen();
                    KeyValuePair<string, string>[] kept = Pairs(store.Scan([], AfterAll, int.MaxValue));
                    sinceFlush = [Assert.IsType<Model>(sinceFlush.Find(model => model.SequenceEqual(kept)))];
                    break;
                case < 13:
                    store.Flush();
                    sinceFlush = [sinceFlush[^1]];
                    break;
                case < 25:
                    (byte[] first, byte[] end) = Range(random);
                    store.DeleteRange(first, end);
                    sinceFlush.Add(sinceFlush[^1].RemoveRange(Between(sinceFlush[^1], first, end).Select(pair => pair.Key)));
                    break;
                default:
                    sinceFlush.Add(Write(store, sinceFlush[^1], random));
                    break;
            }

            CheckReads(store, sinceFlush[^1], random);
        }
    }

    [Fact]
    public void Write_SourceThrows_WritesNothing()
    {
        IRecordStore store = CrashAndOpen();
        IEnumerable<PackedRecord> records =
            Alphabet.Select(key => key < 2 ? new PackedRecord(new[] { key }, Alphabet) : throw new TimeoutException());

        Assert.Throws<TimeoutException>(() => store.Write([1], records, deletesEmpty: false));

        Assert.Empty(store.Scan([], AfterAll, 1));
        Assert.Null(store.Shortage);
    }

    [Fact]
    public void Write_LargeRecord_KeepsACopy()
    {
        IRecordStore store = CrashAndOpen();
        byte[] key = new byte[70_000], value = new byte[3 << 20];
        store.Write([], [new PackedRecord(key, value)], deletesEmpty: true);
        key[^1] = value[^1] = 1;
        store.Flush();

        Assert.True(new byte[value.Length].SequenceEqual(CrashAndOpen().Find(new byte[key.Length])));
    }

    [Fact]
    public void Calls_AfterDisposal_Throw()
    {
        IRecordStore store = CrashAndOpen();
        store.Dispose();
        store.Dispose();

        Assert.All(EveryCall(store), call => Assert.Throws<ObjectDisposedException>(call));
    }

    private protected static Action[] EveryCall(IRecordStore store) =>
    [
        () => store.Find([1, .. Alphabet]),
        () => store.Scan([], AfterAll, 4096),
        () => store.Write([1], [new PackedRecord(Alphabet, Alphabet)], deletesEmpty: true),
        () => store.DeleteRange([1], [2]),
        store.Flush,
    ];

    /// <summary>The first call opens an empty store.</summary>
    private protected abstract IRecordStore CrashAndOpen();

    private static Model Write(IRecordStore store, Model model, Random random)
    {
        byte[] prefix = Bytes(random, 1);
        bool deletesEmpty = random.Next(2) == 0;
        PackedRecord[] records =
        [
            .. Enumerable.Range(0, random.Next(20)).Select(_ => Bytes(random, 3)).DistinctBy(key => Hex(key))
                .OrderBy(key => Hex(key), StringComparer.Ordinal).Select(key => new PackedRecord(key, Bytes(random, random.Next(4) == 0 ? 600 : 2))),
        ];
        store.Write(prefix, records, deletesEmpty);
        foreach ((string key, string value) in Pairs(records))
        {
            model = deletesEmpty && value.Length == 0 ? model.Remove(Hex(prefix) + key) : model.SetItem(Hex(prefix) + key, value);
        }

        return model;
    }

    private static void CheckReads(IRecordStore store, Model model, Random random)
    {
        (byte[] first, byte[] end) = Range(random);
        Assert.All([first, end], key => Assert.Equal(model.GetValueOrDefault(Hex(key)), store.Find(key) is { } value ? Hex(value) : null));

        int bytes = 1 << random.Next(14);
        Assert.Equal(PageOf(Between(model, first, end), bytes), Pairs(store.Scan(first, end, bytes)));
        Assert.Equal(PageOf(Between(model, first, end).Reverse(), bytes), Pairs(store.ScanBack(first, end, bytes)));
    }

    private static List<KeyValuePair<string, string>> PageOf(IEnumerable<KeyValuePair<string, string>> pairs, int left)
    {
        List<KeyValuePair<string, string>> page = [];
        foreach (KeyValuePair<string, string> pair in pairs.TakeWhile(_ => left > 0))
        {
            page.Add(pair);
            left -= (pair.Key.Length + pair.Value.Length) / 2;
        }

        return page;
    }

    private static (byte[] First, byte[] End) Range(Random random) => (Bytes(random, 4), Bytes(random, 4));

    private static byte[] Bytes(Random random, int most) => random.GetItems(Alphabet, random.Next(most + 1));

    private static string Hex(ReadOnlySpan<byte> bytes) => Convert.ToHexString(bytes);

    private static IEnumerable<KeyValuePair<string, string>> Between(Model model, byte[] first, byte[] end) =>
        model.Where(pair => string.CompareOrdinal(pair.Key, Hex(first)) >= 0 && string.CompareOrdinal(pair.Key, Hex(end)) < 0);

    private static KeyValuePair<string, string>[] Pairs(IEnumerable<PackedRecord> records) =>
        [.. records.Select(record => KeyValuePair.Create(Hex(record.Key.Span), Hex(record.Value.Span)))];
}
