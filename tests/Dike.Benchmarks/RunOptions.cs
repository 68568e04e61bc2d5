using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Dike.Benchmarks;

/// <summary>What the command line asks for.</summary>
internal sealed record RunOptions
{
    /// <summary>How often a system may be warmed up before it is measured, for half a run each time.</summary>
    public const int MaxWarmUps = 20;

    // Starting, founding a cluster and calls that run into their deadlines, on a machine that is busy with other things.
    private static readonly TimeSpan Spare = TimeSpan.FromMinutes(5);

    /// <summary>The number of nodes, and of replicas of each group.</summary>
    public required int Nodes { get; init; }

    /// <summary>The numbers of callers, one series each.</summary>
    public required ImmutableArray<int> Callers { get; init; }

    /// <summary>The bytes of a command's argument.</summary>
    public required int Payload { get; init; }

    /// <summary>The number of partitions of the ring.</summary>
    public required int Groups { get; init; }

    /// <summary>What a command waits for at each replica.</summary>
    public required string Durability { get; init; }

    /// <summary>How long a run takes.</summary>
    public required double Seconds { get; init; }

    /// <summary>How many runs a series has.</summary>
    public required int Runs { get; init; }

    /// <summary>Whether linearizable queries are measured, too.</summary>
    public required bool HasReads { get; init; }

    /// <summary>Whether the bare skeleton is measured, too.</summary>
    public required bool HasSkeleton { get; init; }

    /// <summary>Whether the cluster uses TLS, and is compared with a plaintext one in place of the skeleton.</summary>
    public bool HasTls { get; init; }

    /// <summary>The shards of each node, or null for the default.</summary>
    public int? Shards { get; init; }

    /// <summary>When the processes of this benchmark end by themselves, whatever has become of it.</summary>
    [JsonIgnore]
    public TimeSpan Limit => Spare + TimeSpan.FromSeconds(2 * (Runs + (MaxWarmUps / 2)) * Seconds * (Callers.Length + 1) * (1 + (HasReads ? 1 : 0) + (HasSkeleton || HasTls ? 1 : 0)));
}
