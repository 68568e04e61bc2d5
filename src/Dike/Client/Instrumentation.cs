using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Dike.Client;

/// <summary>The meter and activity source that clients and nodes share. Keys and messages may be personal, so they are never tags.</summary>
internal static class Instrumentation
{
    public const string NodeTag = "dike.node";
    public const string RingTag = "dike.ring";
    public const string ErrorTag = "error.type";

    private static readonly InstrumentAdvice<double> Buckets = new()
    {
        HistogramBucketBoundaries =
            [0.00001, 0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60],
    };

    /// <summary>OpenTelemetry has deprecated it for <see cref="RpcSystemName"/>, but users' queries may rely on it.</summary>
    public static KeyValuePair<string, object?> RpcSystem { get; } = new("rpc.system", "dike");

    public static KeyValuePair<string, object?> RpcSystemName { get; } = new("rpc.system.name", "dike");

    public static Meter Meter { get; } = new("Dike");

    public static ActivitySource Source { get; } = new("Dike");

    public static Histogram<double> Duration(string name, string description) => Meter.CreateHistogram(name, "s", description, tags: null, Buckets);

    /// <summary>Starts a span that does not become the current one, because this thread continues with other work.</summary>
    public static Activity? StartDetached(string name, ActivityKind kind, ActivityContext parent, in TagList tags)
    {
        Activity? current = Activity.Current;
        Activity? span = Source.StartActivity(name, kind, parent, tags);
        Restore(current);
        return span;
    }

    /// <summary>
    /// Starts the current span of work that follows from a call. Without a listener nothing records it, but log lines and outgoing requests
    /// still get the caller's trace from it.
    /// </summary>
    public static Activity? Continue(string name, ActivityContext? trace, in TagList tags)
    {
        Activity? span = Source.StartActivity(name, ActivityKind.Internal, trace ?? default, tags);
        if (span is not null || trace is not { } parent)
        {
            return span;
        }

        return new Activity(name) { TraceStateString = parent.TraceState }.SetParentId(parent.TraceId, parent.SpanId, parent.TraceFlags).Start();
    }

    public static void StopDetached(Activity? span, string? error)
    {
        if (span is not null)
        {
            Activity? current = Activity.Current;
            SetError(span, error);
            span.Stop();
            Restore(current);
        }
    }

    public static void SetError(Activity? span, string? error)
    {
        if (error is not null)
        {
            span?.SetTag(ErrorTag, error).SetStatus(ActivityStatusCode.Error);
        }
    }

    // A stopped span cannot be made current.
    private static void Restore(Activity? span) => Activity.Current = span is { IsStopped: false } ? span : null;
}
