using Microsoft.Extensions.Logging;

namespace Dike;

/// <summary>
/// Collects the lines of one run of a handler. The node writes them afterwards, or drops them. It acts alike on every replica and in every replay:
/// all levels are enabled and each line is formatted at once, because formatting runs the user's code, which may change the state.
/// </summary>
internal sealed class HandlerLogger : ILogger
{
    /// <summary>Bounds the memory of a handler that logs in a loop.</summary>
    public const int MostLines = 1_000;

    private static readonly AsyncLocal<ILogger?> ReplyLogger = new();

    private static readonly HandlerLine Overflow = new(
        LogLevel.Warning, default, new($"This handler has logged more than {MostLines} lines, and the rest were dropped.", []), null, []);

    private LogState[] _scopes = [];

    /// <summary>Null until the first line.</summary>
    public List<HandlerLine>? Lines { get; private set; }

    /// <summary>Whether the handler has ended. Only a reply delegate can still log, and its lines go straight to the host's logger.</summary>
    public bool IsFrozen { get; set; }

    /// <summary>Names the host's logger for the reply delegates that the calling method runs.</summary>
    public static void UseInReply(ILogger logger) => ReplyLogger.Value = logger;

    public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
    {
        if (IsFrozen)
        {
            return ReplyLogger.Value?.BeginScope(state);
        }

        var scope = new Scope(this, LogState.Of(state, null, static (value, _) => value.ToString() ?? ""));
        _scopes = [.. _scopes, scope.State];
        return scope;
    }

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsFrozen)
        {
            ReplyLogger.Value?.Log(logLevel, eventId, state, exception, formatter);
            return;
        }

        if (logLevel == LogLevel.None || Lines?.Count > MostLines)
        {
            return;
        }

        Lines ??= [];
        Lines.Add(Lines.Count == MostLines ? Overflow : new(logLevel, eventId, LogState.Of(state, exception, formatter), exception, _scopes));
    }

    private sealed class Scope(HandlerLogger logger, LogState state) : IDisposable
    {
        public LogState State => state;

        public void Dispose() => logger._scopes = Array.FindAll(logger._scopes, open => open != state);
    }
}
