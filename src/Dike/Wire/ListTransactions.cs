namespace Dike.Wire;

/// <summary>Asks a group's leader for its open transactions. A <see cref="CallResult"/> answers it.</summary>
internal sealed record ListTransactions(long Correlation, int Group) : Frame
{
    public override FrameKind Kind => FrameKind.ListTransactions;

    public static ListTransactions Read(ref WireReader reader) => new(reader.Int64(), reader.Int32());

    public override void Write(WireWriter writer)
    {
        writer.Int64(Correlation);
        writer.Int32(Group);
    }

    public override string? Invalid() => Group < 0 ? $"the group {Group} is negative" : null;
}
