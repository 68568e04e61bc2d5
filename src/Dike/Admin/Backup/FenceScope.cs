using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>The payload of Fence and Unfence in a backup of chosen rings. A node repeats it in its answer, which a tool of 0.5 checks.</summary>
/// <param name="AsParticipant">Whether the step is about the transactions that other groups coordinate.</param>
/// <param name="Rings">A coordinator waits only for the transactions that have a participant in these.</param>
internal sealed record FenceScope(bool AsParticipant, ImmutableArray<string> Rings)
{
    public static FenceScope Read(ref WireReader reader) => new(reader.Bool(), reader.Strings());

    public void Write(WireWriter writer)
    {
        writer.Bool(AsParticipant);
        writer.List(Rings, writer.String);
    }
}
