using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Ordinals of the log format: never reused.</summary>
internal enum RingChangeKind : byte
{
    /// <summary>The ring begins, without records.</summary>
    Join = 1,

    /// <summary>Its records are dropped, because the directory has deleted it or given it a log of its own.</summary>
    Leave = 2,
}

/// <summary>The log entry by which a ring joins or leaves a shared log. One that is decided twice changes nothing.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="Ring">The ring.</param>
/// <param name="Version">The machine version that a new ring begins with. A procedure may reach it before any call does.</param>
internal sealed record RingChange(RingChangeKind Kind, HostedRing Ring, int Version = 0)
{
    /// <exception cref="InvalidFrameException">The bytes are no change.</exception>
    public static RingChange Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var change = new RingChange((RingChangeKind)reader.Byte(), HostedRing.Read(ref reader), reader.Int32());
        reader.End();
        return change is { Kind: RingChangeKind.Join, Version: > 0 } or { Kind: RingChangeKind.Leave }
            ? change
            : throw new InvalidFrameException($"ring '{change.Ring.Name}' changes by kind {(byte)change.Kind}, with version {change.Version}");
    }

    public LogEntry ToEntry() => LogEntry.RingChange(Payloads.Encode(writer =>
    {
        writer.Byte((byte)Kind);
        Ring.Write(writer);
        writer.Int32(Version);
    }));
}
