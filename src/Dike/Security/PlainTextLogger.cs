using Microsoft.Extensions.Logging;

namespace Dike.Security;

/// <summary>Applies <see cref="PlainText"/> to each message, and to its values, because some providers render those themselves.</summary>
internal sealed class PlainTextLogger(ILogger inner) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        string message = formatter(state, exception);
        string escaped = PlainText.Escape(message);
        if (escaped == message)
        {
            inner.Log(logLevel, eventId, state, exception, formatter);
            return;
        }

        KeyValuePair<string, object?>[] values =
        [
            .. (state as IEnumerable<KeyValuePair<string, object?>> ?? [])
                .Select(pair => pair.Value is string text ? new(pair.Key, PlainText.Escape(text)) : pair),
        ];
        inner.Log(logLevel, eventId, values, exception, (_, _) => escaped);
    }
}
