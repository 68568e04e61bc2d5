using System.Collections.Immutable;

namespace Dike.Node.Runtime;

/// <summary>A ring that the options ask for, named like its machine. A number that is not set accepts what the cluster already has.</summary>
internal sealed record RingDeclaration(string Name, int? Partitions, int? Replicas)
{
    public const int DefaultPartitions = 16;
    public const int DefaultReplicas = 3;

    public static ImmutableArray<RingDeclaration> AllOf(StateMachineCollection machines) =>
    [
        .. from name in machines.Names
           let options = machines.Options.GetValueOrDefault(name)
           where (options?.Partitions ?? options?.Replicas) is not null
           select new RingDeclaration(name, options.Partitions, options.Replicas),
    ];

    public RingRoute? FindIn(RoutingTable table) => table.Rings.FirstOrDefault(ring => ring.Name == Name);

    /// <summary>Whether the ring is as declared in all that can never change.</summary>
    public bool IsMetBy(RingRoute ring) => ring.Machine == Name && (Partitions is null || Partitions == ring.Partitions.Length);
}
