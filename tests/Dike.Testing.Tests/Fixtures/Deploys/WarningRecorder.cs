using Microsoft.Extensions.Logging;

namespace Dike.Testing.Tests.Deploys;

/// <summary>Keeps what virtual nodes and clients log at Warning and above, each after its level and event id.</summary>
internal sealed class WarningRecorder : ILoggerFactory, ILogger
{
    public List<string> Lines { get; } = [];

    public void AssertNone() => Assert.True(Lines.Count == 0, string.Join('\n', Lines));

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("The lines stay here.");

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            Lines.Add($"{logLevel} {eventId.Id} {formatter(state, exception)}");
        }
    }

    public void Dispose()
    {
    }
}
