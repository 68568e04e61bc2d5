using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using Dike.Client;
using Dike.Wire;

namespace Dike.Node.Diagnostics;

/// <summary>
/// Times one replica's work, so that its core needs no clock. Nothing here flows back into a decision. The group's thread calls the methods;
/// any thread may read the properties.
/// </summary>
internal sealed class GroupTelemetry(NodeTelemetry node, int group, string ring, int partition)
{
    /// <summary>OpenTelemetry's default limit for one span.</summary>
    private const int MaxLinks = 128;

    private static readonly Histogram<double> CommitDuration =
        Instrumentation.Duration("dike.commit.duration", "From a command's arrival at its group's leader until that has applied it.");

    private static readonly Histogram<double> ApplyDuration =
        Instrumentation.Duration("dike.apply.duration", "Applying one batch of commands on one replica.");

    private readonly Dictionary<CommandId, (long Start, Activity? Span)> _open = [];
    private readonly KeyValuePair<string, object?> _ring = new(Instrumentation.RingTag, ring);
    private volatile bool _hasStarted;
    private volatile bool _isHalted;
    private volatile bool _leads;
    private volatile bool _hasQuorum;
    private volatile int _lag;

    public RingActivity Activity { get; } = node.ActivityOf(ring, group - partition);

    /// <summary>Whether its first turn, which replays its log, is over.</summary>
    public bool HasStarted => _hasStarted;

    public bool IsHalted => _isHalted;

    public bool Leads => _leads;

    /// <summary>Whether it reaches a leader and a majority of the members.</summary>
    public bool HasQuorum => _hasQuorum;

    public int Lag => _lag;

    public static bool IsTraced(Call call) => call.Extras?.TraceOrNull is not null;

    public void Publish(bool leads, bool hasQuorum, long lag) =>
        (_leads, _hasQuorum, _lag, _hasStarted) = (leads, hasQuorum, int.CreateSaturating(lag), true);

    /// <summary>The caller's trace of a recent command, or null.</summary>
    public ActivityContext? TraceOf(CommandId command) => node.TraceOf(group, command);

    /// <summary>A command waits for its slot.</summary>
    public void Gathered(CommandId command)
    {
        if (CommitDuration.Enabled)
        {
            _open[command] = (node.Time.GetTimestamp(), null);
        }
    }

    /// <summary>Likewise for a call that <see cref="IsTraced"/>. Its delegates will run under the id <paramref name="origin"/>.</summary>
    public void Gathered(Call call, string operation, CommandId origin)
    {
        ActivityContext parent = call.Extras!.Trace;
        if (!Instrumentation.Source.HasListeners())
        {
            Gathered(call.CommandId);
            node.Remember(group, origin, parent);
            return;
        }

        TagList tags = [node.Tag, _ring, new("dike.partition", partition), Instrumentation.RpcSystem, Instrumentation.RpcSystemName];
        Activity? span = Instrumentation.StartDetached($"commit {ring}/{operation}", ActivityKind.Server, parent, tags);
        _open[call.CommandId] = (node.Time.GetTimestamp(), span);
        node.Remember(group, origin, span is { Recorded: true } ? span.Context : parent);
    }

    /// <summary>A traced message or result has arrived. Its span marks that moment, and is the parent of what its command leaves.</summary>
    public void Received(CommandId command, string? method, ActivityContext parent)
    {
        // A repeated delivery gets no second span.
        if (node.TraceOf(group, command) is null && _leads)
        {
            TagList tags = MessagingTags("receive");
            Activity? span = Instrumentation.StartDetached($"receive {ring}/{method}", ActivityKind.Consumer, parent, tags);
            node.Remember(group, command, span is { Recorded: true } ? span.Context : parent);
            Instrumentation.StopDetached(span, null);
        }
    }

    /// <summary>A command has published the event with this sequence.</summary>
    public void Published(long sequence, CommandId origin)
    {
        if (Instrumentation.Source.HasListeners() && node.TraceOf(group, origin) is { } trace)
        {
            node.Events.Add(group, sequence, trace);
        }
    }

    /// <summary>Starts the current span of a consumer's batch, on any thread. Its events come from many traces, so it links to them.</summary>
    public Activity? StartBatch(string effect, string consumer, int count, IEnumerable<long> sequences)
    {
        TagList tags = MessagingTags("process");
        tags.Add("dike.effect", effect);
        tags.Add("messaging.consumer.group.name", consumer);
        tags.Add("messaging.batch.message_count", count);
        IEnumerable<ActivityContext> publishers = sequences.Select(sequence => node.Events.Find(group, sequence)).OfType<ActivityContext>();
        IEnumerable<ActivityLink> links = publishers.Distinct().Take(MaxLinks).Select(trace => new ActivityLink(trace));
        return Instrumentation.Source.StartActivity($"effect {effect}", ActivityKind.Consumer, default(ActivityContext), tags, links);
    }

    /// <summary><paramref name="failure"/> is the type of the exception that the handler threw, or null.</summary>
    public void Applied(CommandId command, string? failure)
    {
        if (_open.Count > 0 && _open.Remove(command, out (long Start, Activity? Span) open))
        {
            CommitDuration.Record(node.Time.GetElapsedTime(open.Start).TotalSeconds, node.Tag, _ring);
            Instrumentation.StopDetached(open.Span, failure);
        }
    }

    /// <summary>The replica has stopped waiting for a command. Does nothing after <see cref="Applied"/>.</summary>
    public void Dropped(CommandId command)
    {
        if (_open.Count > 0 && _open.Remove(command, out (long Start, Activity? Span) open))
        {
            Instrumentation.StopDetached(open.Span, "abandoned");
        }
    }

    public long? BeginApply() => ApplyDuration.Enabled ? node.Time.GetTimestamp() : null;

    public void EndApply(long? start)
    {
        if (start is { } timestamp)
        {
            ApplyDuration.Record(node.Time.GetElapsedTime(timestamp).TotalSeconds, node.Tag, _ring);
        }
    }

    public void Halt()
    {
        _isHalted = true;
        Publish(leads: false, hasQuorum: false, lag: 0);
        Array.ForEach([.. _open.Keys], Dropped);
    }

    private TagList MessagingTags(string operation) =>
    [
        node.Tag,
        _ring,
        new("dike.partition", partition),
        new("messaging.system", "dike"),
        new("messaging.operation.name", operation),
        new("messaging.operation.type", operation),
        new("messaging.destination.name", ring),
        new("messaging.destination.partition.id", partition.ToString(CultureInfo.InvariantCulture)),
    ];
}
