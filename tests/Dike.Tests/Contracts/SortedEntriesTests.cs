using System.Buffers;
using CsCheck;

namespace Dike.Tests.Contracts;

public sealed class SortedEntriesTests
{
    [Fact]
    public void Sort_WhileAnInnerOneComesAndGoes_OrdersItsOwnEntries()
    {
        using SortedEntries outer = Filled("b"u8, "ab"u8);
        Filled("z"u8, "y"u8).Dispose();
        using SortedEntries inner = Filled("d"u8, "d1"u8);

        Assert.Equal(("ab", 1, "b", 0), Order(outer));
        Assert.Equal(("d", 0, "d1", 1), Order(inner));
    }

    /// <summary>Runs of one byte give what is hard for words: long common beginnings, ends inside a word, zeros that look like the filling, and equal entries.</summary>
    [Fact]
    public void Sort_AnyEntries_AreInTheOrderOfTheirBytes() =>
        Gen.Select(Gen.Byte.Select(bits => (byte)(bits & 0x81)), Gen.Int[0, 12], Enumerable.Repeat).Array[0, 4]
            .Select(runs => runs.SelectMany(run => run).ToArray()).Array[0, 200].Seeded().Sample(AssertSorted);

    /// <summary>Each word tells only the shortest of those that are left from the rest.</summary>
    [Fact]
    public void Sort_EntriesThatDifferInThousandsOfWords_AreInOrder() =>
        AssertSorted([.. Enumerable.Range(0, 2_000).Select(words => (byte[])[.. new byte[sizeof(ulong) * words], 1])]);

    [Fact]
    public void Rent_AfterASmallOneAndALargeOne_GivesBackTheSmallOneAlone()
    {
        (SortedEntries small, SortedEntries large) = (Filled("a"u8, "b"u8), Filled(new byte[2 << 20], "b"u8));
        small.Dispose();
        large.Dispose();

        using SortedEntries next = SortedEntries.Rent();

        Assert.Equal((small, 0, 0), (next, next.Count, next.Buffer.WrittenCount));
    }

    [Fact]
    public void Rent_AfterOneWasDisposedOfTwice_DoesNotGiveItTwice()
    {
        SortedEntries entries = Filled("a"u8, "b"u8);
        entries.Dispose();
        entries.Dispose();

        using SortedEntries first = SortedEntries.Rent(), second = SortedEntries.Rent();

        Assert.NotSame(first, second);
    }

    private static void AssertSorted(byte[][] all)
    {
        using var entries = SortedEntries.Rent();
        foreach (byte[] entry in all)
        {
            entries.Buffer.Write(entry);
            entries.End(entries.Buffer.WrittenCount);
        }

        entries.Sort();

        int[] ranks = [.. Enumerable.Range(0, entries.Count)];
        Assert.Equal(all.Select(Convert.ToHexString).Order(StringComparer.Ordinal), ranks.Select(rank => Convert.ToHexString(entries.BytesAt(rank))));
        Assert.Equal(ranks, ranks.Select(entries.IndexAt).Order());
        Assert.All(ranks, rank => Assert.True(entries.BytesAt(rank).SequenceEqual(all[entries.IndexAt(rank)])));
    }

    private static SortedEntries Filled(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        var entries = SortedEntries.Rent();
        entries.Buffer.Write(first);
        entries.End(first.Length);
        entries.Buffer.Write(second);
        entries.End(first.Length + second.Length);
        return entries;
    }

    private static (string, int, string, int) Order(SortedEntries entries)
    {
        entries.Sort();
        return (System.Text.Encoding.UTF8.GetString(entries.BytesAt(0)), entries.IndexAt(0), System.Text.Encoding.UTF8.GetString(entries.BytesAt(1)), entries.IndexAt(1));
    }
}
