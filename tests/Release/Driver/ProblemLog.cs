using Microsoft.Extensions.Logging;

namespace Dike.Release;

/// <summary>Reports a node's problems. A node repairs unreadable data from its peers, so correct answers alone would hide a broken format.</summary>
internal sealed class ProblemLog(Action<string> report, params int[] expectedEvents) : ILoggerFactory, ILogger
{
    private const int ConnectionCut = 103;

    /// <summary>
    /// What kills and a busy machine cause: clock skew, a seed that is still bootstrapping, a late snapshot, a slow handler,
    /// a waiting transaction, a torn write. Also the exception of <see cref="Account.Fail"/>, and a founder without seeds.
    /// </summary>
    private static readonly int[] HarmlessEvents = [2115, 2304, 2404, 2407, 2418, 2502, 2503, 2607, 3002];

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        // A node that stops closes the connections that it has just accepted. Other cuts may show a broken wire format.
        if (eventId.Id == ConnectionCut && formatter(state, exception).Contains("the connection ended before", StringComparison.Ordinal))
        {
            return;
        }

        if (IsEnabled(logLevel) && !HarmlessEvents.Contains(eventId.Id) && !expectedEvents.Contains(eventId.Id))
        {
            report($"{logLevel} {eventId.Id}: {formatter(state, exception)} {exception}");
        }
    }

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
