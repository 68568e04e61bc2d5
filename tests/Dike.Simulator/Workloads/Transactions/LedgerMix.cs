namespace Dike.Testing.Workloads;

/// <summary>Draws a seed's keys and how often each kind of call occurs, and then the calls.</summary>
internal sealed class LedgerMix
{
    private readonly DeterministicRandom _random;
    private readonly LedgerKey[][] _groups;
    private readonly int _percentRefusing;
    private readonly int _percentWithDelegate;
    private readonly int _percentWithValues;
    private readonly int _percentIdempotent;

    public LedgerMix(DeterministicRandom random, IEnumerable<RingRoute> rings)
    {
        _random = random;
        int keys = Pick(2, 4, 12);
        _groups = [.. rings.SelectMany(ring => ring.Partitions.Select((_, partition) => KeysOf(ring, partition).Take(keys).ToArray()))];
        Keys = [.. _groups.SelectMany(group => group)];
        Busy = [.. Enumerable.Range(0, Pick(0, 1, 3)).Select(_ => Pick(Keys))];
        (_percentRefusing, _percentWithDelegate) = (Pick(0, 8, 20), Pick(0, 50, 50, 100));
        (_percentWithValues, _percentIdempotent) = (Pick(0, 60, 60, 100), Pick(0, 20, 60));
    }

    public LedgerKey[] Keys { get; }

    public LedgerKey[] Busy { get; }

    public T Pick<T>(params ReadOnlySpan<T> items) => items[_random.Next(items.Length)];

    public LedgerWrite Draw(int entry, long now)
    {
        bool isPlain = Chance(15);
        LedgerKey[] keys = DrawKeys();
        List<LedgerStep> steps = [.. keys.Take(isPlain ? 1 : keys.Length).Select(key => Step(key, DrawKind()))];
        if (!isPlain && Chance(20))
        {
            steps.Add(Step(Pick(keys), StepKind.Confirm));
        }

        return new LedgerWrite(entry, [.. steps], now)
        {
            IsPlain = isPlain,
            WantsValues = Chance(_percentWithValues),
            IdempotencyKey = Chance(_percentIdempotent) ? $"entry-{entry}" : null,
        };
    }

    private static IEnumerable<LedgerKey> KeysOf(RingRoute ring, int partition) =>
        from number in Enumerable.Range(0, int.MaxValue)
        let id = ring.Partitions[partition].Group
        let name = $"g{id}-{number}"
        where ring.PartitionOf(name) == partition
        select new LedgerKey(name, id, ring.Name == nameof(LargeLedger));

    private LedgerKey[] DrawKeys()
    {
        _random.Shuffle(_groups.AsSpan());
        IEnumerable<LedgerKey> busy = Busy.Where(_ => Chance(Busy.Length == 1 ? 80 : 40));
        LedgerKey[] keys = [.. busy.Concat(_groups.Select(group => Pick(group))).DistinctBy(key => key.Group).Take(Pick(1, 2, 2, 2, 3, 3, 4))];
        keys = [.. keys.Union(keys.Where(_ => Chance(15)).Select(key => Pick(_groups.First(group => group[0].Group == key.Group))))];

        // The order of the values must not depend on that of the groups.
        _random.Shuffle(keys.AsSpan());
        return keys;
    }

    private StepKind DrawKind() =>
        Chance(_percentRefusing) ? Pick(StepKind.RejectIfOdd, StepKind.RejectIfOdd, StepKind.Reject, StepKind.Throw) : StepKind.Append;

    private LedgerStep Step(LedgerKey key, StepKind kind) => new(key, kind, Chance(_percentWithDelegate));

    private bool Chance(int percent) => _random.Next(100) < percent;
}
