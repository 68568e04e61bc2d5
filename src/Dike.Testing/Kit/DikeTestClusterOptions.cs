using System.Diagnostics.CodeAnalysis;
using Dike.Node;
using Microsoft.Extensions.Logging;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Dike.Testing;

/// <summary>Describes the cluster of a test or a simulation.</summary>
public sealed class DikeTestClusterOptions
{
    private List<Action<DikeNodeOptions>> _configure = [];

    /// <summary>The number of nodes: 1, 3 or 5. Default: 3.</summary>
    public int Nodes { get; set; } = 3;

    /// <summary>Decides delays, faults and what handlers draw from their context. A simulation begins with this seed. Default: 1.</summary>
    public int Seed { get; set; } = 1;

    /// <summary>
    /// Whether a simulation also joins, drains, removes and replaces nodes and changes replica counts, two at a time. All machines must be
    /// <see cref="Durability.Synced"/>. Default: false.
    /// </summary>
    public bool ChangesMembership { get; set; }

    /// <summary>
    /// Whether a simulation runs the real journal, on disks that tear writes, lose what was not synced, slow down and fill up, while clocks
    /// jump and drift. All machines must be <see cref="Durability.Synced"/>. Default: false.
    /// </summary>
    public bool InjectsHardwareFaults { get; set; }

    /// <summary>
    /// Whether each replica evicts its live machines at random, as a node with a full cache does. A machine that depends on what a restore
    /// loses then diverges. Default: false.
    /// </summary>
    public bool EvictsAtRandom { get; set; }

    /// <summary>Where the virtual clock starts. Default: 2025-01-01, midnight UTC.</summary>
    public DateTimeOffset StartTime { get; set; } = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Where reply delegates and effects get their services. See also <see cref="SimulationContext.Services"/>. Default: none.</summary>
    public IServiceProvider? Services { get; set; }

    /// <summary>Where the nodes log. Default: nowhere.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>Takes the faults and the nodes' log, with virtual times.</summary>
    internal Action<string>? Log { get; init; }

    /// <summary>Takes each batch that a replica learns to be decided.</summary>
    internal Action<Node.Groups.RingCore, Paxos.EntryBatch>? OnDecided { get; set; }

    /// <summary>Whether a simulation has no faults but those of its workload.</summary>
    internal bool IsCalm { get; set; }

    /// <summary>Replaces a simulation's crashes, partitions and membership changes.</summary>
    internal Func<Virtual.VirtualCluster, FaultSource>? CreateFaults { get; set; }

    /// <summary>Replaces a simulation's longest time of a sync, and of a frame between nodes.</summary>
    internal TimeSpan? NodeLatency { get; set; }

    /// <summary>Whether rings from <c>AddRing</c> get their partition count as on real nodes.</summary>
    internal bool KeepsUnsizedRings { get; set; }

    /// <summary>Changes the options of one node, at each of its starts.</summary>
    internal Action<Virtual.VirtualNode, DikeNodeOptions>? ConfigureNode { get; set; }

    /// <summary>Registers a state machine and declares its ring: by default 4 partitions, with a replica on every node.</summary>
    /// <typeparam name="T">The class, marked with <see cref="StateMachineAttribute"/>.</typeparam>
    /// <param name="configure">Changes how it is run.</param>
    /// <returns>These options.</returns>
    public DikeTestClusterOptions AddStateMachine<T>(Action<StateMachineOptions>? configure = null)
        where T : class, IStateMachine<T> => Configure(options => options.StateMachines.Add<T>(configure));

    /// <summary>
    /// Registers a state machine as a host's <c>AddRing</c> does. Its ring still gets 4 partitions by default, so that tests show code that
    /// would fail after the ring has grown. A machine that a procedure uses gets one.
    /// </summary>
    /// <typeparam name="T">The class, marked with <see cref="StateMachineAttribute"/>.</typeparam>
    /// <param name="configure">Changes how it is run.</param>
    /// <returns>These options.</returns>
    public DikeTestClusterOptions AddRing<T>(Action<StateMachineOptions>? configure = null)
        where T : class, IStateMachine<T> => Configure(options => options.StateMachines.AddRing<T>(configure));

    /// <inheritdoc cref="StateMachineCollection.AddConsumer"/>
    public DikeTestClusterOptions AddConsumer<TMachine, [DynamicallyAccessedMembers(PublicConstructors)] TConsumer>(
        string name, Action<DikeConsumerOptions>? configure = null)
        where TMachine : class, IStateMachine<TMachine>
        where TConsumer : class, IDikeConsumer => Configure(options => options.StateMachines.AddConsumer<TMachine, TConsumer>(name, configure));

    /// <inheritdoc cref="StateMachineCollection.AddUniqueValues"/>
    public DikeTestClusterOptions AddUniqueValues(Action<StateMachineOptions>? configure = null) =>
        Configure(options => options.StateMachines.AddUniqueValues(configure));

    /// <summary>Changes the options of every node and of the client. The cluster sets names, addresses, storage and logging itself.</summary>
    /// <param name="configure">Called for each start of a node.</param>
    /// <returns>These options.</returns>
    public DikeTestClusterOptions Configure(Action<DikeNodeOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        _configure.Add(configure);
        return this;
    }

    internal void Apply(DikeNodeOptions options) => _configure.ForEach(configure => configure(options));

    /// <summary>A copy into which a backup can be restored.</summary>
    internal DikeTestClusterOptions For(BackupInfo backup)
    {
        var copy = (DikeTestClusterOptions)MemberwiseClone();
        (copy._configure, copy.StartTime) = ([.. _configure], backup.CreatedAt);
        return copy.Configure(node =>
        {
            foreach (BackupRing ring in backup.Rings.IntersectBy(node.StateMachines.Names, ring => ring.Name))
            {
                node.StateMachines.OptionsOf(ring.Name).Partitions = ring.Partitions;
            }
        });
    }
}
