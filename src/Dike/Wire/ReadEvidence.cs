namespace Dike.Wire;

/// <summary>
/// Asks one replica, even a diverged one, for the hashes of its keys from <paramref name="Key"/> on, or for that key's state from
/// <paramref name="Offset"/> on. A <see cref="CallResult"/> answers it, with an empty value if the replica has nothing (more) to give.
/// </summary>
internal sealed record ReadEvidence(long Correlation, int Group, string Key, int Offset) : Frame
{
    /// <summary>The offset that asks for hashes.</summary>
    public const int Hashes = -1;

    /// <summary>Of a larger state a replica gives only the hash.</summary>
    public const int MaxStateBytes = 16 << 20;

    public override FrameKind Kind => FrameKind.ReadEvidence;

    public static ReadEvidence Read(ref WireReader reader) => new(reader.Int64(), reader.Int32(), reader.String(int.MaxValue), reader.Int32());

    public override void Write(WireWriter writer)
    {
        writer.Int64(Correlation);
        writer.Int32(Group);
        writer.String(Key);
        writer.Int32(Offset);
    }

    public override string? Invalid() => Group < 0 || Offset < Hashes ? $"the group {Group} or the offset {Offset} is negative" : null;

    public override string ToString() => $"ReadEvidence of key '{PlainText.Escape(ErrorText.ShortKey(Key))}' in group {Group}";
}
