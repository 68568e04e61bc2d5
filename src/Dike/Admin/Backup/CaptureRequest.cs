using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>What a copy holds of a ring. Bits of the wire: never reused.</summary>
[Flags]
internal enum RingParts : byte
{
    None = 0,
    States = 1,
    Timers = 2,

    /// <summary>With the erased keys, whose dead letters a reader leaves out.</summary>
    Outbox = 4,
    Events = 8,

    /// <summary>What only a restore needs, such as idempotency records.</summary>
    Others = 16,
    All = States | Timers | Outbox | Events | Others,
}

/// <summary>The payload of <see cref="BackupAction.Capture"/>. It names all rings, because those of a shared log are captured together.</summary>
/// <param name="PageBytes">The largest page that the client takes.</param>
/// <param name="Parts">The rings that are not wanted whole. Any entry needs <see cref="FeatureLevels.ChosenParts"/>.</param>
internal sealed record CaptureRequest(int PageBytes, ImmutableArray<(string Ring, RingParts Parts)> Parts)
{
    public static CaptureRequest Read(ref WireReader reader) => new(
        reader.Int32(),
        reader.Remaining == 0 ? [] : reader.List(static (ref one) => (one.String(FrameLimits.MaxNameBytes), (RingParts)one.Byte())));

    public RingParts PartsOf(string ring) => Parts.FirstOrDefault(one => one.Ring == ring, (Ring: ring, Parts: RingParts.All)).Parts;

    public void Write(WireWriter writer)
    {
        writer.Int32(PageBytes);
        if (!Parts.IsEmpty)
        {
            writer.List(Parts, one =>
            {
                writer.String(one.Ring);
                writer.Byte((byte)one.Parts);
            });
        }
    }
}
