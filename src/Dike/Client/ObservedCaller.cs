using System.Diagnostics;
using System.Diagnostics.Metrics;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Gives a call its span and its measurement. Exists only while there is a listener, and runs none under the client's lock.</summary>
internal sealed class ObservedCaller(ICaller caller, string ring, string operation, TimeProvider time) : ICaller
{
    private static readonly Histogram<double> Duration =
        Instrumentation.Duration("dike.client.call.duration", "Commands, queries and transactions as their caller sees them, with retries.");

    private readonly long _start = time.GetTimestamp();
    private Activity? _span;
    private Exception? _error;

    public static bool IsWanted => Duration.Enabled || Instrumentation.Source.HasListeners();

    public CancellationTokenRegistration Registration
    {
        set => caller.Registration = value;
    }

    /// <summary>Where the latest attempt went, or null if none was sent.</summary>
    public (string? Name, string Address)? LastNode { get; set; }

    private TagList Tags => new() { { Instrumentation.RingTag, ring }, { "dike.operation", operation } };

    /// <summary>Leaves out administration, polls and the calls between groups.</summary>
    public static ICaller Wrap(ICaller caller, CallRequest request, TimeProvider time)
    {
        if (request is not KeyedRequest { TakesRefusals: false, Poll: null } keyed)
        {
            return caller;
        }

        string operation = keyed.Extras is { IsClaim: true } ? "ReserveKey" : keyed.Method.Name;
        var observed = new ObservedCaller(caller, keyed.Ring, operation, time);
        if (Instrumentation.Source.HasListeners())
        {
            TagList tags = observed.Tags;
            tags.Add(Instrumentation.RpcSystem);
            tags.Add(Instrumentation.RpcSystemName);
            observed._span = Instrumentation.StartDetached($"{keyed.Ring}/{operation}", ActivityKind.Client, default, tags);
        }

        return observed;
    }

    /// <summary>
    /// Adds the context of the call's span, or else of the current one. It travels also if nothing listens or samples, for the handler's log lines.
    /// </summary>
    public static CallRequest WithTrace(CallRequest request, ICaller caller)
    {
        if (((caller as ObservedCaller)?._span ?? Activity.Current) is { IdFormat: ActivityIdFormat.W3C } parent
            && request is KeyedRequest { TakesRefusals: false, Poll: null } keyed)
        {
            return keyed with { Extras = (keyed.Extras ?? CallExtras.Empty) with { Trace = parent.Context } };
        }

        return request;
    }

    public void End(Frame? reply, Exception? error)
    {
        _error = error;
        caller.End(reply, error);
    }

    public void Execute()
    {
        TagList tags = Tags;
        string? error = _error?.GetType().FullName;
        if (error is not null)
        {
            tags.Add(Instrumentation.ErrorTag, error);
            _span?.SetTag("dike.outcome", ((_error as DikeException)?.Outcome ?? (_error as DikeCanceledException)?.Outcome)?.ToString());
        }

        if (_span is { IsAllDataRequested: true } && LastNode is { } node && HostAndPort.TryParse(node.Address, out HostAndPort server))
        {
            _span.SetTag(Instrumentation.NodeTag, node.Name).SetTag("server.address", server.Host).SetTag("server.port", server.Port);
        }

        Duration.Record(time.GetElapsedTime(_start).TotalSeconds, tags);
        Instrumentation.StopDetached(_span, error);
        caller.Execute();
    }
}
