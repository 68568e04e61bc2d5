namespace Dike.Wire;

/// <summary>Asks a group's leader for its outbox, and selects like an <see cref="OutboxOrder"/>. A <see cref="CallResult"/> answers it.</summary>
internal sealed record ListOutbox(long Correlation, int Group, OutboxLists Lists, string PeerRing, int MaxItems) : Frame
{
    public const int MostItems = 10_000;

    public override FrameKind Kind => FrameKind.ListOutbox;

    public static ListOutbox Read(ref WireReader reader) =>
        new(reader.Int64(), reader.Int32(), (OutboxLists)reader.Byte(), reader.String(FrameLimits.MaxNameBytes), reader.Int32());

    public override void Write(WireWriter writer)
    {
        writer.Int64(Correlation);
        writer.Int32(Group);
        writer.Byte((byte)Lists);
        writer.String(PeerRing);
        writer.Int32(MaxItems);
    }

    public override string? Invalid() => Group < 0 || Lists > OutboxLists.All || MaxItems is < 0 or > MostItems
        ? $"the group {Group}, the lists {(byte)Lists} or the count {MaxItems} is out of range"
        : FrameLimits.InvalidName(PeerRing, "ring name", mayBeEmpty: true);
}
