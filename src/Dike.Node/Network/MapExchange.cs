using Dike.Node.Directory;
using Dike.Node.Planning;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>
/// Question and answer on a bootstrap connection. It works between nodes that do not know each other: by it a node joins,
/// announces a new address or data directory, and learns that it was removed.
/// </summary>
/// <param name="ClusterId">The sender's cluster.</param>
/// <param name="Claim">The sender.</param>
/// <param name="Version">The version of its map; 0 if it has none.</param>
internal sealed record MapExchange(Guid ClusterId, NodeClaim Claim, long Version)
{
    /// <summary>The sender's map, if the receiver's is known to be older.</summary>
    public ClusterMap? Map { get; init; }

    /// <summary>In a question, the address that was dialed. A node that listens on all interfaces learns its own from it.</summary>
    public string Dialed { get; init; } = "";

    /// <summary>In an answer without a version: why the cluster has no map yet; empty if a map is about to come.</summary>
    public string Obstacle { get; init; } = "";

    /// <exception cref="InvalidFrameException">The body is no exchange.</exception>
    public static MapExchange Read(ReadOnlySpan<byte> body)
    {
        var reader = new WireReader(body);
        var exchange = new MapExchange(reader.Guid(), NodeClaim.Read(ref reader), reader.Int64())
        {
            Dialed = reader.String(FrameLimits.MaxAddressBytes),
            Obstacle = reader.String(FrameLimits.MaxMessageBytes),
            Map = reader.Bytes(int.MaxValue) is { Length: > 0 } bytes ? new ClusterMap(bytes) : null,
        };
        reader.End();
        return exchange;
    }

    public void Write(WireWriter writer)
    {
        writer.Guid(ClusterId);
        Claim.Write(writer);
        writer.Int64(Version);
        writer.String(Dialed);
        writer.String(Obstacle);
        writer.Bytes(Map?.Bytes);
    }
}
