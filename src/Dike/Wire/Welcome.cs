using System.Collections.Immutable;

namespace Dike.Wire;

/// <summary>The answer of the node to an acceptable <see cref="Hello"/>. <paramref name="Time"/> is the node's clock in ticks of UTC: clients start their session from it.</summary>
internal sealed record Welcome(Guid ClusterId, string NodeName, ulong Incarnation, ulong Boot, ulong StartId, long Time, int MaxFrameBytes) : Frame
{
    public override FrameKind Kind => FrameKind.Welcome;

    /// <inheritdoc cref="Hello.EarlierStarts"/>
    public ImmutableArray<ulong> EarlierStarts { get; init; } = [];

    /// <summary>The contracts of the node's machines, for a client; empty for others.</summary>
    public string Contracts { get; init; } = "";

    public HandshakeExtensions Extensions { get; init; } = HandshakeExtensions.OfThisBuild;

    public static Welcome Read(ref WireReader reader) => new(
        reader.Guid(), reader.String(FrameLimits.MaxNameBytes), reader.UInt64(), reader.UInt64(), reader.UInt64(), reader.Int64(), reader.Int32())
    {
        EarlierStarts = StartIds.Read(ref reader),
        Extensions = HandshakeExtensions.Read(ref reader, out string contracts),
        Contracts = contracts,
    };

    public override void Write(WireWriter writer)
    {
        writer.Guid(ClusterId);
        writer.String(NodeName);
        writer.UInt64(Incarnation);
        writer.UInt64(Boot);
        writer.UInt64(StartId);
        writer.Int64(Time);
        writer.Int32(MaxFrameBytes);
        StartIds.Write(writer, EarlierStarts);
        Extensions.Write(writer, Contracts);
    }

    public override string? Invalid()
    {
        if (Time < 0 || Time > DateTime.MaxValue.Ticks)
        {
            return $"the time {Time} is not a time";
        }

        if (Extensions.Protocol is < Protocols.Oldest or > Protocols.Newest)
        {
            return $"protocol {Extensions.Protocol} was chosen, but {Protocols.Oldest} to {Protocols.Newest} were offered";
        }

        return MaxFrameBytes < FrameHeader.MinMaxFrameBytes
            ? $"the frame limit {MaxFrameBytes} is less than {FrameHeader.MinMaxFrameBytes}"
            : FrameLimits.InvalidName(NodeName, "node name");
    }
}

/// <summary>The last frame of a connection that is refused.</summary>
internal sealed record Refused(string Reason) : Frame
{
    /// <summary>Ends a reason that passes by itself. The frame has no code, so these words are part of the protocol.</summary>
    public const string AskLater = "; ask again later";

    /// <summary>Begins a reason that concerns the caller's credentials. Part of the protocol, too.</summary>
    public const string Denied = "access denied: ";

    public override FrameKind Kind => FrameKind.Refused;

    public static bool IsTransient(string reason) => reason.EndsWith(AskLater, StringComparison.Ordinal);

    public static Refused Read(ref WireReader reader) => new(reader.String(FrameLimits.MaxMessageBytes));

    public override void Write(WireWriter writer) => writer.String(FrameLimits.Shorten(Reason, FrameLimits.MaxMessageBytes));

    public override string? Invalid() => Reason.Length == 0 ? "the reason is empty" : null;
}
