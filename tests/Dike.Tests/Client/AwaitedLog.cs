using Microsoft.Extensions.Logging;

namespace Dike.Tests.Client;

/// <summary>Tells a test when the client has logged one event, for what no node can see, such as a connection that was refused.</summary>
/// <param name="name">The name of the event's method in ClientLog.</param>
internal sealed class AwaitedLog(string name) : ILoggerFactory, ILogger
{
    private readonly TaskCompletionSource _seen = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task SeenAsync() => _seen.Task.WaitAsync(Bound.Time);

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (eventId.Name == name)
        {
            _seen.TrySetResult();
        }
    }

    public bool IsEnabled(LogLevel logLevel) => true;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
