using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Makes the request that carries releases to a group's leader. It may be applied twice, so it needs no session.</summary>
internal static class ReleaseRequests
{
    /// <summary>A call needs a key, and a release concerns none.</summary>
    private const string Key = "sessions";

    /// <summary>Outlasts a restart of the cluster.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    /// <summary>One request for the group, or for each child after a split, because all have its sessions. None if its ring is gone.</summary>
    /// <param name="group">The group.</param>
    /// <param name="releases">One or more.</param>
    /// <param name="number">Tells it apart from the client's other releases; 1 or more.</param>
    /// <param name="table">The routes.</param>
    public static ToolRequest[] Of(int group, ImmutableArray<SessionRelease> releases, ulong number, RoutingTable table) =>
        [.. table.Rings.SelectMany(ring => ring.PartitionsOf(group), (ring, partition) => Of(ring, partition, releases, number))];

    private static ToolRequest Of(RingRoute ring, int partition, ImmutableArray<SessionRelease> releases, ulong number)
    {
        var id = new CommandId(SessionStart: 0, releases[0].SessionNonce, number);
        ReadOnlyMemory<byte> arguments = Payloads.Encode(writer =>
        {
            writer.Byte((byte)SystemCommandKind.ReleaseResults);
            writer.List(releases, release => release.Write(writer));
        });
        return new ToolRequest("A release of results", Make)
        {
            Timeout = Timeout,
            Ring = ring.Name,
            Partition = partition,
            Layout = ring,
            ReleasesIn = ring.Partitions[partition].Group,
            Releases = releases,
        };

        Frame Make(long correlation, int to, int timeoutMs) => new Call(
            correlation, to, ring.Machine, TransactionPart.Tag, IsQuery: false, Consistency.Linearizable,
            id, AnsweredUpTo: 0, Attempt: 1, timeoutMs, Key, arguments);
    }
}
