using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The leader's entries of a split. Each is the last of its batch.</summary>
internal abstract record SealCommand(SystemCommandKind Kind) : SystemCommand(Kind)
{
    public static SealCommand? TryRead(ref WireReader reader) => (SystemCommandKind)reader.Byte() switch
    {
        SystemCommandKind.Seal => new SealGroup(reader.Int64(), reader.Int64(), reader.Int64()),
        SystemCommandKind.Unseal => new UnsealGroup(reader.Int64()),
        _ => null,
    };
}

/// <summary>Sets the <see cref="Seal"/>.</summary>
/// <param name="Split">See <see cref="Seal.Split"/>.</param>
/// <param name="After">The slot at which the leader saw the group drained. In a log of its own, the entry counts only in the next one.</param>
/// <param name="Index">See <see cref="Seal.Index"/>.</param>
/// <remarks>
/// In a shared log it counts in any slot, because the other rings never pause. Its ring has the state of that slot, and has no sibling to
/// agree with on the index. If an entry of another ring has left it work that cannot be divided, the seal is spoiled.
/// </remarks>
internal sealed record SealGroup(long Split, long After, long Index) : SealCommand(SystemCommandKind.Seal)
{
    protected override void Write(WireWriter writer)
    {
        writer.Int64(Split);
        writer.Int64(After);
        writer.Int64(Index);
    }
}

/// <summary>Reopens the group, because its leader has seen in the cluster map that this split was cancelled.</summary>
internal sealed record UnsealGroup(long Split) : SealCommand(SystemCommandKind.Unseal)
{
    protected override void Write(WireWriter writer) => writer.Int64(Split);
}
