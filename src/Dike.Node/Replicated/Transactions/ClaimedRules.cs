using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Says that a group has claimed every value that its keys held before a rule was in force.</summary>
/// <param name="Rule">See <see cref="UniqueRule.Id"/>.</param>
/// <param name="Registry">See <see cref="UniqueQuestion.Registry"/>.</param>
/// <param name="HasDuplicates">Whether it has met a value of several keys, which may still have it.</param>
internal sealed record ClaimedRule(ulong Rule, int Registry, bool HasDuplicates)
{
    public static ClaimedRule Read(ref WireReader reader) => new(reader.UInt64(), reader.Int32(), reader.Bool());

    public void Write(WireWriter writer)
    {
        writer.UInt64(Rule);
        writer.Int32(Registry);
        writer.Bool(HasDuplicates);
    }
}

/// <summary>From the group's leader: stores a <see cref="ClaimedRule"/>.</summary>
internal sealed record MarkClaimed(ClaimedRule Claimed) : SystemCommand(SystemCommandKind.MarkClaimed)
{
    public static MarkClaimed? TryRead(ref WireReader reader) =>
        reader.Byte() == (byte)SystemCommandKind.MarkClaimed ? new(ClaimedRule.Read(ref reader)) : null;

    protected override void Write(WireWriter writer) => Claimed.Write(writer);
}
