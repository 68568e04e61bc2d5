namespace Dike.Wire;

/// <summary>Ends the connection's poll with this correlation, if there is one. A <see cref="CallResult"/> answers it at once.</summary>
internal sealed record CancelPoll(long Correlation) : Frame
{
    public override FrameKind Kind => FrameKind.CancelPoll;

    public static CancelPoll Read(ref WireReader reader) => new(reader.Int64());

    public override void Write(WireWriter writer) => writer.Int64(Correlation);

    public override string? Invalid() => null;
}
