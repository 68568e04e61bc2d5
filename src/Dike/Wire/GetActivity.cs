namespace Dike.Wire;

/// <summary>Asks a node what its state machines do and hold. A <see cref="CallResult"/> answers it.</summary>
/// <param name="Correlation">Pairs it with its answer.</param>
/// <param name="WantsData">Whether keys and exception texts are wanted, if the node shows them.</param>
internal sealed record GetActivity(long Correlation, bool WantsData) : Frame
{
    public override FrameKind Kind => FrameKind.GetActivity;

    public static GetActivity Read(ref WireReader reader) => new(reader.Int64(), reader.Bool());

    public override void Write(WireWriter writer)
    {
        writer.Int64(Correlation);
        writer.Bool(WantsData);
    }

    public override string? Invalid() => null;
}
