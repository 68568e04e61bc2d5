using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A ring of one partition that has no log of its own. Calls, transactions and messages still name its group.</summary>
/// <param name="Group">The number of its partition.</param>
/// <param name="Name">The ring's name.</param>
/// <param name="Machine">The wire name of its machine.</param>
/// <param name="Scope">The machine's, for a build that lacks it.</param>
internal sealed record HostedRing(int Group, string Name, string Machine, StateScope Scope)
{
    /// <exception cref="InvalidFrameException">The bytes are no ring.</exception>
    public static HostedRing Read(ref WireReader reader)
    {
        var ring = new HostedRing(reader.Int32(), reader.String(int.MaxValue), reader.String(int.MaxValue), (StateScope)reader.Byte());
        return ring.Group > 0 && Enum.IsDefined(ring.Scope) ? ring : throw new InvalidFrameException($"{ring} cannot share a log");
    }

    public void Write(WireWriter writer)
    {
        writer.Int32(Group);
        writer.String(Name);
        writer.String(Machine);
        writer.Byte((byte)Scope);
    }
}
