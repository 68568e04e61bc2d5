using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Identity;

/// <summary>The process at the other end of a handshake, with the ids of its earlier starts, the last one first.</summary>
internal sealed record PeerStart(string Name, ulong Incarnation, ulong Boot, ulong StartId, ImmutableArray<ulong> Earlier)
{
    public static PeerStart Of(Hello hello) => new(hello.NodeName, hello.Incarnation, hello.Boot, hello.StartId, hello.EarlierStarts);

    public static PeerStart Of(Welcome welcome) => new(welcome.NodeName, welcome.Incarnation, welcome.Boot, welcome.StartId, welcome.EarlierStarts);
}
