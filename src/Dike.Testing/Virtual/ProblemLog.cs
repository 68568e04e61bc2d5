using Microsoft.Extensions.Logging;

namespace Dike.Testing.Virtual;

/// <summary>Passes the nodes' log on, and keeps the first event that shows a broken node or replica.</summary>
internal sealed class ProblemLog(ILoggerFactory inner, Action<string>? trace) : ILoggerFactory
{
    private const int Stalled = 2413;
    private const int MembersDisagree = 2414;
    private const int RestoredCopyDiffers = 2415;

    public (string Text, Exception? Error)? First { get; set; }

    /// <summary>Whether some replicas may lack their group's version. The cluster then checks which ones do.</summary>
    public bool AllowsStalls { get; set; }

    /// <summary>Whether replicas may halt, for a test of a command that crashes them.</summary>
    public bool AllowsHalts { get; set; }

    public Action<string>? Trace => trace;

    public ILogger CreateLogger(string categoryName) => categoryName == typeof(Node.DikeNode).FullName
        ? new Watcher(this, inner.CreateLogger(categoryName))
        : inner.CreateLogger(categoryName);

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
    }

    private sealed class Watcher(ProblemLog problems, ILogger logger) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => logger.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error || problems.Trace is not null || logger.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            bool isAllowed = problems.AllowsHalts || (eventId.Id == Stalled && problems.AllowsStalls);
            if ((logLevel == LogLevel.Critical && !isAllowed) || eventId.Id is MembersDisagree or RestoredCopyDiffers)
            {
                problems.First ??= ($"{formatter(state, exception)}. {exception?.Message}".TrimEnd(), exception);
            }

            problems.Trace?.Invoke($"{formatter(state, exception)} {exception}");
            logger.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
