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

    /// <param name="group">The group.</param>
    /// <param name="releases">One or more.</param>
    /// <param name="number">Tells it apart from the client's other releases; 1 or more.</param>
    /// <param name="table">The routes.</param>
    /// <returns>Null if the group's ring is gone.</returns>
    public static ToolRequest? Of(int group, ImmutableArray<SessionRelease> releases, ulong number, RoutingTable table)
    {
        // The groups of a ring have consecutive numbers.
        if (table.Rings.FirstOrDefault(one => group >= one.Partitions[0].Group && group <= one.Partitions[^1].Group) is not { } ring)
        {
            return null;
        }

        var id = new CommandId(SessionStart: 0, releases[0].SessionNonce, number);
        ReadOnlyMemory<byte> arguments = Payloads.Encode(writer =>
        {
            writer.Byte((byte)SystemCommandKind.ReleaseResults);
            writer.List(releases, release => release.Write(writer));
        });
        return new ToolRequest("A release of results", Make)
        {
            Timeout = Timeout,
            LeastProtocol = Protocols.AbandonedCalls,
            Ring = ring.Name,
            Partition = group - ring.Partitions[0].Group,
            ReleasesIn = group,
        };

        Frame Make(long correlation, int to, int timeoutMs) => new Call(
            correlation, to, ring.Machine, TransactionPart.Tag, IsQuery: false, Consistency.Linearizable,
            id, AnsweredUpTo: 0, Attempt: 1, timeoutMs, Key, arguments);
    }
}
