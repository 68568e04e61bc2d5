using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Dike.Testing.Tests.Procedures;

/// <summary>Keeps the lines of all categories and levels, with their exceptions.</summary>
internal sealed class AllLines : ILoggerFactory, ILogger
{
    public ConcurrentQueue<string> Texts { get; } = [];

    public ILogger CreateLogger(string categoryName) => this;

    public bool IsEnabled(LogLevel logLevel) => true;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Texts.Enqueue($"{formatter(state, exception)}{exception}");

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
