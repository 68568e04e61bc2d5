using Dike.Wire;

namespace Dike.Backup;

/// <summary>A node's contracts, and the largest payload that it takes.</summary>
internal sealed record NodeBuild(string Node, string Contracts, int MaxPayloadBytes)
{
    public static NodeBuild Read(ref WireReader reader) => new(reader.String(FrameLimits.MaxNameBytes), reader.String(int.MaxValue), reader.Int32());

    public void Write(WireWriter writer)
    {
        writer.String(Node);
        writer.String(Contracts);
        writer.Int32(MaxPayloadBytes);
    }
}
