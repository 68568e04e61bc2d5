namespace Dike.Wire;

/// <summary>
/// Tells a node that the caller of the connection's call with this correlation waits no more. A command that has a slot still runs, and keeps its
/// result for a retry. A <see cref="CallResult"/> answers it at once.
/// </summary>
internal sealed record CancelCall(long Correlation, int Group) : Frame
{
    public override FrameKind Kind => FrameKind.CancelCall;

    public static CancelCall Read(ref WireReader reader) => new(reader.Int64(), reader.Int32());

    public override void Write(WireWriter writer)
    {
        writer.Int64(Correlation);
        writer.Int32(Group);
    }

    public override string? Invalid() => Group < 0 ? $"the group {Group} is negative" : null;
}
