using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Makes the frame of one attempt. The group is 0 unless the request is for a partition.</summary>
internal delegate Frame MakeFrame(long correlation, int group, int timeoutMs);

/// <summary>An idempotent request of an operator's tool: to the leader of a partition, to one node, or else to any node.</summary>
/// <param name="Name">The subject of its error messages.</param>
/// <param name="Make">Makes its frame.</param>
internal sealed record ToolRequest(string Name, MakeFrame Make) : CallRequest
{
    public override FrameKind AnswerKind => FrameKind.CallResult;

    public string? Ring { get; init; }

    public int Partition { get; init; }

    /// <summary>The layout in which <see cref="Partition"/> counts, if the request must fail once that is split.</summary>
    public RingRoute? Layout { get; init; }

    public string? Node { get; init; }

    /// <summary>Makes its frame for a node whose build lacks that feature level. Null if all nodes take the same frame.</summary>
    public (int Level, MakeFrame Make)? Below { get; init; }

    /// <summary>Whether an attempt without an answer may have changed data.</summary>
    public bool Writes { get; init; }

    /// <summary>The group whose results it releases, or null. The client sends such a request by itself, so no caller waits for it.</summary>
    public int? ReleasesIn { get; init; }

    /// <summary>What it releases.</summary>
    public ImmutableArray<SessionRelease> Releases { get; init; } = [];
}
