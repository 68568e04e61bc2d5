using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>The question who is there, of a node that takes no part; a <see cref="FoundingAnswer"/> follows.</summary>
/// <param name="Groups">The only groups of which it has lost data; null if the others would have to do without all that it has.</param>
internal readonly record struct FoundingProbe(ImmutableSortedSet<int>? Groups)
{
    public void Write(WireWriter writer)
    {
        writer.Bool(Groups is not null);
        if (Groups is null)
        {
            return;
        }

        writer.UInt32((uint)Groups.Count);
        foreach (int group in Groups)
        {
            writer.Int32(group);
        }
    }

    /// <exception cref="InvalidFrameException">The body is not such a question.</exception>
    public static FoundingProbe Read(ReadOnlySpan<byte> body)
    {
        var reader = new WireReader(body);
        int[]? groups = reader.Bool() ? new int[reader.Count(sizeof(int))] : null;
        for (int index = 0; index < groups?.Length; index++)
        {
            groups[index] = reader.Int32();
        }

        reader.End();
        return new FoundingProbe(groups?.ToImmutableSortedSet());
    }
}
