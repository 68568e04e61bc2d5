using System.Diagnostics;
using Dike.Node.Diagnostics;
using Dike.Node.Replicated;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Replies;

/// <summary>Writes the lines of handlers in their order, on the thread pool, so that a slow or throwing provider holds up no group.</summary>
internal sealed class HandlerLogWriter(string node, ILoggerFactory loggers, ILogger logger, NodePlatform platform)
{
    private const int MostWaitingLines = 65_536;
    private const string Template = "{OriginalFormat}";

    private readonly Lock _lock = new();
    private readonly Queue<(string Ring, HandlerLog Log)> _waiting = new();
    private int _waitingLines;
    private long _dropped;
    private bool _isBusy;
    private bool _hasFailed;

    /// <summary>Whether any line waits or is being written.</summary>
    public bool IsBusy => Volatile.Read(ref _isBusy);

    public void Add(string ring, HandlerLog log)
    {
        lock (_lock)
        {
            if (_waitingLines + log.Lines.Count > MostWaitingLines)
            {
                _dropped += log.Lines.Count;
                return;
            }

            _waiting.Enqueue((ring, log));
            _waitingLines += log.Lines.Count;
            if (_isBusy)
            {
                return;
            }

            _isBusy = true;
        }

        _ = platform.RunAsync(WriteAllAsync);
    }

    /// <summary>Only the first failure is reported, because the report goes to the same providers.</summary>
    private void Try(Action write)
    {
        try
        {
            write();
        }
#pragma warning disable CA1031 // A provider may throw anything, and later lines must still be written.
        catch (Exception error)
#pragma warning restore CA1031
        {
            if (!_hasFailed)
            {
                _hasFailed = true;
                Try(() => HandlerEvents.ProviderFailed(logger, node, error));
            }
        }
    }

    private Task WriteAllAsync()
    {
        while (TakeNext() is var (ring, log, dropped))
        {
            if (dropped > 0)
            {
                Try(() => HandlerEvents.LinesDropped(logger, node, dropped));
            }

            Try(() => Write(ring, log));
        }

        return Task.CompletedTask;
    }

    private void Write(string ring, HandlerLog log)
    {
        // The work that started this loop may have left its span behind.
        Activity.Current = null;
        ILogger target = loggers.CreateLogger(log.Machine.Name);
        HandlerLine[] lines = [.. log.Lines.Where(line => target.IsEnabled(line.Level))];
        using Activity? span = lines.Length > 0 ? HandlerSpan.Start(node, log.Machine, log.Method, log.Trace) : null;
        foreach (HandlerLine line in lines)
        {
            Try(() => Write(target, ring, log, line));
        }
    }

    /// <summary>Drops are reported when the queue has emptied, or with every 65,536 of them.</summary>
    private (string Ring, HandlerLog Log, long Dropped)? TakeNext()
    {
        lock (_lock)
        {
            if (!_waiting.TryDequeue(out (string Ring, HandlerLog Log) next))
            {
                _isBusy = false;
                return null;
            }

            _waitingLines -= next.Log.Lines.Count;
            long reported = _waiting.Count == 0 || _dropped >= MostWaitingLines ? _dropped : 0;
            _dropped -= reported;
            return (next.Ring, next.Log, reported);
        }
    }

    /// <summary>The place is both a scope and properties of the line, because many providers read only one of the two.</summary>
    private static void Write(ILogger target, string ring, HandlerLog log, HandlerLine line)
    {
        string? method = log.Machine.Find(log.Method)?.Name;
        KeyValuePair<string, object?>[] place =
        [
            new("DikeMachine", log.Machine.Name), new("DikeRing", ring), new("DikeKey", log.Key), new("DikeMethod", method),
            new("DikeSlot", log.Slot.Value),
        ];
        var state = new LogState(
            line.State.ToString(), [.. line.State.Where(one => one.Key != Template), .. place, .. line.State.Where(one => one.Key == Template)]);
        var open = new Stack<IDisposable?>();
        try
        {
            foreach (LogState scope in line.Scopes.Prepend(new(PlainText.Escape($"{log.Machine.Name}.{method} of key '{log.Key}'"), place)))
            {
                open.Push(target.BeginScope(scope));
            }

            target.Log(line.Level, line.Id, state, line.Error, static (formatted, _) => formatted.ToString());
        }
        finally
        {
            while (open.TryPop(out IDisposable? scope))
            {
                scope?.Dispose();
            }
        }
    }
}
