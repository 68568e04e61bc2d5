using System.Collections.Immutable;
using Dike.Node.Persistence;
using Dike.Wire;

namespace Dike.Node.Identity;

/// <summary>Who a data directory belongs to. Drawn when the directory is formatted; only the boot and what leases bind it to change afterwards.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Incarnation">64 random bits: a wiped directory is another incarnation, however the node is called.</param>
/// <param name="Boot">Counts the starts from 1; synced before anything of a start leaves the node.</param>
internal sealed record NodeIdentity(string Name, ulong Incarnation, ulong Boot)
{
    /// <summary>The version of the document. Another one is refused, never guessed.</summary>
    private const byte Format = 3;

    /// <summary>64 random bits of this process: a copy of a data directory counts its starts on from where the copy was made, and by this alone its n-th start differs from the n-th start of the original.</summary>
    public ulong StartId => Starts.IsEmpty ? 0 : Starts[0];

    /// <summary>Those of this start and of the last ones before it, see <see cref="StartIds"/>.</summary>
    public ImmutableArray<ulong> Starts { get; init; } = [];

    /// <summary>The longest, in milliseconds, that a lease granted by this node since its start, or before, may still bind it after a crash.</summary>
    public long GrantMs { get; init; }

    public void Write(WireWriter writer)
    {
        writer.Byte(Format);
        writer.String(Name);
        writer.UInt64(Incarnation);
        writer.UInt64(Boot);
        writer.Int64(GrantMs);
        StartIds.Write(writer, Starts);
    }

    /// <exception cref="InvalidFrameException">The bytes are no identity of a known format.</exception>
    public static NodeIdentity Read(ReadOnlySpan<byte> document)
    {
        var reader = new WireReader(document);
        Documents.RequireFormat(reader.Byte(), Format, "identity");
        var identity = new NodeIdentity(reader.String(FrameLimits.MaxNameBytes), reader.UInt64(), reader.UInt64()) { GrantMs = reader.Int64(), Starts = StartIds.Read(ref reader) };
        reader.End();
        return identity;
    }
}
