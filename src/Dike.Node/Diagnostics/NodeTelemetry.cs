using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Dike.Client;

namespace Dike.Node.Diagnostics;

/// <summary>What a node's replicas have published, and the spans of its recent commands. Thread-safe.</summary>
internal sealed class NodeTelemetry(string node, TimeProvider time)
{
    private readonly ConcurrentDictionary<int, GroupTelemetry> _groups = new();
    private readonly ConcurrentDictionary<string, (int FirstGroup, RingActivity Activity)> _rings = new();
    private readonly RecentTraces<CommandId> _commands = new();

    /// <summary>The spans of the commands that published recent events, by the events' sequences.</summary>
    public RecentTraces<long> Events { get; } = new();

    public KeyValuePair<string, object?> Tag { get; } = new(Instrumentation.NodeTag, node);

    public TimeProvider Time => time;

    public bool HaveAllStarted => _groups.Values.All(group => group.HasStarted);

    /// <summary>Also those whose replicas have moved away, so that a move loses no counts.</summary>
    public IEnumerable<RingActivity> Rings => _rings.Values.Select(ring => ring.Activity);

    /// <summary>A ring that takes the name of a deleted one has later groups, and counts from zero.</summary>
    public RingActivity ActivityOf(string ring, int firstGroup) => _rings.AddOrUpdate(
        ring, _ => (firstGroup, new(ring, time)), (_, known) => firstGroup > known.FirstGroup ? (firstGroup, new(ring, time)) : known).Activity;

    /// <summary>Replaces what an earlier replica of the group has published.</summary>
    public GroupTelemetry Open(int group, string ring, int partition) => _groups[group] = new GroupTelemetry(this, group, ring, partition);

    /// <summary>The replica may have been deleted since.</summary>
    public GroupTelemetry? Find(int group) => _groups.GetValueOrDefault(group);

    /// <summary>The log holds no trace context, so work that follows from a command finds its parent here.</summary>
    public void Remember(int group, CommandId command, ActivityContext trace) => _commands.Add(group, command, trace);

    public ActivityContext? TraceOf(int group, CommandId command) => _commands.Find(group, command);

    /// <summary>For the many items of an outbox, of which few are traced.</summary>
    public StrongBox<ActivityContext>? BoxedTraceOf(int group, CommandId command) => TraceOf(group, command) is { } trace ? new(trace) : null;

    /// <summary>Starts the current span of a command's reply delegates, if its caller is traced.</summary>
    public Activity? StartReply(int group, CommandId command, string machine) => TraceOf(group, command) is { } parent
        ? Instrumentation.Continue($"reply {machine}", parent, [Tag])
        : null;
}
