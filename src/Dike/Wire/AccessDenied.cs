namespace Dike.Wire;

/// <summary>The answer to any request that its sender may not make. Sent only over TLS.</summary>
internal sealed record AccessDenied(long Correlation, string Reason) : Frame
{
    public override FrameKind Kind => FrameKind.AccessDenied;

    public static AccessDenied Read(ref WireReader reader) => new(reader.Int64(), reader.String(FrameLimits.MaxMessageBytes));

    public override void Write(WireWriter writer)
    {
        writer.Int64(Correlation);
        writer.String(FrameLimits.Shorten(Reason, FrameLimits.MaxMessageBytes));
    }

    public override string? Invalid() => Reason.Length == 0 ? "the reason is empty" : null;
}
