using System.Buffers.Binary;
using Dike.Storage.Files;

namespace Dike.Node.Tests.Running;

/// <summary>What can happen to a file of a node while that is down.</summary>
internal static class FileDamages
{
    private static readonly (string What, Damage Damage)[] OfAnyFile =
    [
        ("with a bit flipped at the start", static (whole, _, _) => Flip(whole, 9)),
        ("with a bit flipped behind the first block", static (whole, _, _) => Flip(whole, Math.Min(whole.Length - 1, 5000))),
        ("cut in half", static (whole, _, _) => whole[..(whole.Length / 2)]),
        ("emptied", static (_, _, _) => []),
        ("filled with zeros", static (whole, _, _) => new byte[whole.Length]),
        ("deleted", static (_, _, _) => null),
        ("with a block that was meant for elsewhere", Misdirect),
    ];

    private static readonly (string What, Damage Damage)[] OfManyBlocks =
    [
        ("with a lost block", static (whole, _, _) => LoseBlock(whole)),
        ("with a block as it was before", static (whole, older, _) => Replace(whole, older, older)),
    ];

    /// <param name="whole">What is in the file.</param>
    /// <param name="older">What was in it some time ago.</param>
    /// <param name="stranger">What is in another file.</param>
    /// <returns>What is in the file then; null if it is gone.</returns>
    public delegate byte[]? Damage(byte[] whole, byte[] older, byte[] stranger);

    /// <summary>All damages of a file; the older copy comes last, because the node may have to do without its vote for a while then. A document has one block: that, as it was before, is an older copy.</summary>
    /// <remarks>Each damage costs a restart and a repair, so the lower tiers have two: a corrupt file and a missing one.</remarks>
    public static (string What, Damage Damage)[] Of(string file) => !Tier.IsFull
        ? [.. OfAnyFile.Where(static damage => damage.What is "filled with zeros" or "deleted")]
        : [.. OfAnyFile, .. (file.Contains('/', StringComparison.Ordinal) ? OfManyBlocks : []), ("as it was before", static (_, older, _) => older)];

    /// <summary>The first block that holds anything but the file's header is gone.</summary>
    public static byte[] LoseBlock(byte[] whole) =>
        [.. whole[..BlockFormat.BlockBytes], .. new byte[BlockFormat.BlockBytes], .. whole[(2 * BlockFormat.BlockBytes)..]];

    /// <summary>The list of the journal's segments as it was before the second one was ready: where all records fit in the first, it has not changed since.</summary>
    public static byte[] FirstListOfSegments(byte[] list)
    {
        const int LastAt = 16;
        byte[] content = DocumentFormat.Read(list, JournalManifest.DocumentName, out _)!;
        BinaryPrimitives.WriteInt64LittleEndian(content.AsSpan(LastAt), 1);
        byte[] first = new byte[list.Length];
        DocumentFormat.Write(first, JournalManifest.DocumentName, content);
        return first;
    }

    /// <summary>The next block of the same file was written here, which has the marks of the same journal. A document has none: it gets that of another file.</summary>
    private static byte[] Misdirect(byte[] whole, byte[] older, byte[] stranger) =>
        Replace(whole, older, whole.Length > BlockFormat.BlockBytes ? [.. whole[BlockFormat.BlockBytes..], .. new byte[BlockFormat.BlockBytes]] : stranger);

    /// <summary>Puts the block of another content in the place of the first one that has changed since.</summary>
    private static byte[] Replace(byte[] whole, byte[] older, byte[] other)
    {
        int changed = Math.Min(whole.AsSpan().CommonPrefixLength(older), whole.Length - 1) / BlockFormat.BlockBytes * BlockFormat.BlockBytes;
        byte[] damaged = [.. whole];
        other.AsSpan(changed, BlockFormat.BlockBytes).CopyTo(damaged.AsSpan(changed));
        return damaged;
    }

    private static byte[] Flip(byte[] bytes, int at)
    {
        byte[] flipped = [.. bytes];
        flipped[at] ^= 0x10;
        return flipped;
    }
}
