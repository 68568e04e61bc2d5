using Dike.Wire;

namespace Dike.Node.Planning;

/// <summary>What a node says of itself. Only one that <paramref name="IsJoining"/> may add its name to the cluster.</summary>
internal sealed record NodeClaim(string Name, ulong Incarnation, string Address, string Zone, bool IsJoining)
{
    public static NodeClaim Read(ref WireReader reader) => new(
        reader.String(FrameLimits.MaxNameBytes),
        reader.UInt64(),
        reader.String(FrameLimits.MaxAddressBytes),
        reader.String(FrameLimits.MaxNameBytes),
        reader.Bool());

    public void Write(WireWriter writer)
    {
        writer.String(Name);
        writer.UInt64(Incarnation);
        writer.String(Address);
        writer.String(Zone);
        writer.Bool(IsJoining);
    }
}
