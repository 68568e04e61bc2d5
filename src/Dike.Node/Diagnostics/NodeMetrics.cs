using System.Diagnostics.Metrics;
using Dike.Client;

namespace Dike.Node.Diagnostics;

/// <summary>The counters of the meter <c>Dike</c>, for all nodes of the process. Never with keys as tags.</summary>
internal static class NodeMetrics
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Dike";

    private static readonly Meter Meter = new(MeterName);

    /// <summary>Calls that arrived from clients.</summary>
    public static Counter<long> Calls { get; } = Meter.CreateCounter<long>("dike.calls", "{call}", "Commands and queries that arrived from clients.");

    /// <summary>Calls refused by a limit on work in flight, or for want of space on the disk.</summary>
    public static Counter<long> Overloads { get; } = Meter.CreateCounter<long>("dike.calls.overloaded", "{call}", "Calls refused because a limit on work in flight was reached, or the disk is full.");

    /// <summary>Appends to the journal; each is one write for all groups of a turn.</summary>
    public static Counter<long> Appends { get; } = Meter.CreateCounter<long>("dike.journal.appends", "{append}", "Batches of records handed to the journal.");

    /// <summary>Records in those appends.</summary>
    public static Counter<long> Records { get; } = Meter.CreateCounter<long>("dike.journal.records", "{record}", "Records handed to the journal.");

    /// <summary>Syncs that the journal reported.</summary>
    public static Counter<long> Syncs { get; } = Meter.CreateCounter<long>("dike.journal.syncs", "{sync}", "Syncs that the journal reported.");

    public static Counter<long> Turns { get; } = Meter.CreateCounter<long>("dike.loop.turns", "{turn}", "Turns of the node's event loop.");

    public static Counter<long> PeerFrames { get; } =
        Meter.CreateCounter<long>("dike.peer.frames", "{frame}", "Frames that arrived from other nodes.");

    /// <summary>Groups that run here, by durability.</summary>
    public static UpDownCounter<long> Groups { get; } = Meter.CreateUpDownCounter<long>("dike.groups", "{group}", "Groups with a replica here, by the durability of their entries.");

    /// <summary>Tells a process's nodes apart. A meter from a host's factory would hide the counters from listeners to global meters.</summary>
    public static KeyValuePair<string, object?> Node(string name) => new(Instrumentation.NodeTag, name);

    /// <summary>The tag of <see cref="Groups"/>.</summary>
    public static KeyValuePair<string, object?> Of(Durability durability) => new("durability", durability.ToString());

    /// <summary>Groups that went on with less than was decided.</summary>
    public static Counter<long> LossyRestarts { get; } =
        Meter.CreateCounter<long>("dike.groups.lossy_restarts", "{restart}", "Groups that went on with what was left after too many of their replicas had crashed with entries that were not synced.");

    public static Counter<long> FailedDeliveries { get; } =
        Meter.CreateCounter<long>("dike.outbox.deliveries.failed", "{delivery}", "Batches of messages or results that must be sent again.");

    /// <summary>Connections closed because of what arrived on them.</summary>
    public static Counter<long> HostileConnections { get; } =
        Meter.CreateCounter<long>("dike.connections.hostile", "{connection}", "Connections closed because of what arrived on them.");
}
