using Dike.Benchmarks.Figures;

namespace Dike.Benchmarks.LargeState;

/// <summary>The heap that an enumerated state collection takes, as a multiple of that of its .NET counterpart.</summary>
internal static class StateMemory
{
    public static IEnumerable<Figure> Measure(int items)
    {
        yield return Compare("dictionary", items, () => Fill(new StateDictionary<string, Stock.Item>(), Entry), () => Fill(NewPlain(), Entry));
        yield return Compare("list", items, () => Fill(new StateList<Sheet.Row>(), Row), () => Fill(new List<Sheet.Row>(), Row));
        yield return Compare("set_of_long", items, () => Fill(new StateSet<long>(), index => index), () => Fill(new HashSet<long>(), index => index));
        yield return Compare("queue_of_int", items, () => new StateQueue<int>(new int[items]), () => new Queue<int>(new int[items]));

        static Dictionary<string, Stock.Item> NewPlain() => [];

        static KeyValuePair<string, Stock.Item> Entry(int index) => new(Stock.NameOf(index), new() { Name = Stock.NameOf(index) });

        static Sheet.Row Row(int index) => new(Stock.NameOf(index), 0, 9.99m);

        object Fill<T>(ICollection<T> collection, Func<int, T> make)
        {
            for (int index = 0; index < items; index++)
            {
                collection.Add(make(index));
            }

            // The first enumeration builds the key order.
            _ = collection.First();
            return collection;
        }
    }

    private static Figure Compare(string name, int items, Func<object> state, Func<object> plain) =>
        Figure.Of(name, "memory_ratio", items, [.. Enumerable.Range(0, 3).Select(_ => BytesOf(state) / BytesOf(plain))]);

    private static double BytesOf(Func<object> make)
    {
        long before = GC.GetTotalMemory(forceFullCollection: true);
        object collection = make();
        long after = GC.GetTotalMemory(forceFullCollection: true);
        GC.KeepAlive(collection);
        return after - before;
    }
}
