namespace Dike.TestCluster.Tests.Sorted;

/// <summary>What the sorted state collections do beyond .NET's, without a node.</summary>
public sealed class SortedCollectionTests
{
    [Fact]
    public void Strings_AreOrdinal_AlsoInsideTuples()
    {
        // Cultures put "a" before "B", and ignore the soft hyphen.
        string?[] names = [null, "B", "a", "a\u00ad", "z", "ä"];

        AssertSorts(names);
        AssertSorts([.. names.Select(name => (100L, name)), (300L, "A")]);
        AssertSorts<(decimal, (DayOfWeek, string?)?)>([(1m, null), .. names.Select(name => (1m, (DayOfWeek.Monday, name))), (2m, null)]);
        AssertSorts([.. names.Select(name => (1, 2, 3, 4, 5, 6, 7, name))]);

        static void AssertSorts<T>(T[] sorted) => Assert.Equal(sorted, new StateSortedSet<T>(Enumerable.Reverse(sorted)).ToArray());
    }

    [Fact]
    public void Views_AreLive_AndRankFromTheirOwnStart()
    {
        var map = new StateSortedDictionary<int, string> { [10] = "a", [20] = "b", [40] = "d", [50] = "e" };
        StateSortedDictionary<int, string> view = map.GetViewFrom(15).GetViewTo(40);
        map[30] = "c";

        Assert.Equal((3, 20, 40, 30, "c"), (view.Count, view.Min.Key, view.Max.Key, view.Keys[1], view.Values[1]));
        Assert.Equal((1, -1, -1), (view.IndexOfKey(30), view.IndexOfKey(31), view.IndexOfKey(50)));
        Assert.Throws<ArgumentOutOfRangeException>(() => view.ElementAt(3));
        Assert.Throws<ArgumentOutOfRangeException>(() => view[50] = "x");
        Assert.Throws<ArgumentException>(() => map.GetViewBetween(2, 1));

        view.Clear();
        Assert.Equal([10, 50], map.Keys);
        Assert.Equal((default, default), (view.Min, view.Max));
    }

    [Theory]
    [InlineData(false, "246")]
    [InlineData(true, "753")]
    public void Enumeration_SkipsWhatIsRemovedMeanwhile(bool isReversed, string expected)
    {
        var set = new StateSortedSet<int>(Enumerable.Range(0, 10));
        StateSortedSet<int> view = set.GetViewFrom(2).GetViewTo(7);
        List<int> seen = [];
        foreach (int item in isReversed ? view.Reverse() : view)
        {
            seen.Add(item);
            set.ExceptWith([item - 1, item, item + 1]);
        }

        Assert.Equal(expected, string.Concat(seen));
    }

    [Fact]
    public void DeepTree_GrowsAndEmptiesLikeASortedList()
    {
        (var random, var set, var model) = (new Random(1), new StateSortedSet<int>(), new List<int>());
        foreach (int size in (int[])[10_000, 40, 6_000, 0, 100])
        {
            while (model.Count != size)
            {
                int item = model.Count > 0 && random.Next(5) < (model.Count < size ? 1 : 4) ? model[random.Next(model.Count)] : random.Next();
                int index = model.BinarySearch(item);
                Assert.Equal(Math.Max(-1, index), set.IndexOf(item));
                Assert.True(index < 0 ? set.Add(item) && set.ElementAt(~index) == item : set.Remove(item));
                if (!model.Remove(item))
                {
                    model.Insert(~index, item);
                }
            }

            Assert.Equal(model, set.ToList());
            Assert.Equal(model, StateCollections.Unordered(set));
        }
    }

    [Fact]
    public void RanksAndRanges_TakeLogarithmicComparisons()
    {
        int comparisons = 0;
        var set = new StateSortedSet<int>(Enumerable.Range(0, 1 << 14), Comparer<int>.Create(Compare));
        comparisons = 0;

        Assert.Equal((9_000, 8_001), (set.IndexOf(9_000), set.GetViewBetween(1_000, 9_000).Count));
        Assert.InRange(comparisons, 1, 4 * 14);

        int Compare(int one, int other)
        {
            comparisons++;
            return one.CompareTo(other);
        }
    }
}
