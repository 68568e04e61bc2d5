using System.Buffers;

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
