using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Dike.Testing.Tests.Handlers;

/// <summary>Keeps the lines of one machine from all nodes.</summary>
internal sealed class RecordedLines(string machine = nameof(Stall)) : ILoggerFactory, ILogger
{
    private readonly Stack<object> _scopes = new();

    public ConcurrentQueue<(string Text, Dictionary<string, object?> Properties, string Scopes)> All { get; } = [];

    /// <summary>The trace in which each line was written, or null.</summary>
    public ConcurrentQueue<(string Text, ActivityTraceId? Trace)> Traces { get; } = [];

    public string Category { get; init; } = machine;

    public bool Throws { get; set; }

    public ILogger CreateLogger(string categoryName) =>
        categoryName == Category ? this : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

    /// <summary>The key and the text of each line since the last call.</summary>
    public string[] Take()
    {
        string[] lines = [.. All.Select(line => $"{line.Properties.GetValueOrDefault("DikeKey")}: {line.Text}")];
        All.Clear();
        return lines;
    }

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public IDisposable BeginScope<TState>(TState state)
        where TState : notnull
    {
        _scopes.Push(state);
        return new Scope(_scopes);
    }

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        All.Enqueue((formatter(state, exception), new((IEnumerable<KeyValuePair<string, object?>>)state!), string.Join(" > ", _scopes.Reverse())));
        Traces.Enqueue((formatter(state, exception), Activity.Current?.TraceId));
        if (Throws)
        {
            throw new IOException("The provider has failed.");
        }
    }

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }

    private sealed class Scope(Stack<object> open) : IDisposable
    {
        public void Dispose() => open.Pop();
    }
}
