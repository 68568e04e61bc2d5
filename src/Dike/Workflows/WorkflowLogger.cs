using Microsoft.Extensions.Logging;

namespace Dike.Workflows;

/// <summary>
/// Passes the lines of code that runs for the first time to the command's logger. It formats the other lines too, because formatting runs the
/// user's code, and a replay must run all that a suspended run has run.
/// </summary>
internal sealed class WorkflowLogger(WorkflowReplay replay) : ILogger
{
    private readonly List<Scope> _scopes = [];

    public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

    public IDisposable BeginScope<TState>(TState state)
        where TState : notnull
    {
        var scope = new Scope(_scopes, replay.Runner.Running, LogState.Of(state, null, static (value, _) => value.ToString() ?? ""));
        _scopes.Add(scope);
        return scope;
    }

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var line = LogState.Of(state, exception, formatter);
        if (replay.History.Live is not { } live || !live.IsNew(replay.History, replay.CurrentEvent))
        {
            return;
        }

        // A scope outlasts its command, and belongs only to the method that has opened it and to that method's helpers.
        ILogger logger = live.Context.Logger;
        IDisposable?[] opened = [.. _scopes.Where(Encloses).Select(scope => logger.BeginScope(scope.State))];
        logger.Log(logLevel, eventId, line, exception, static (text, _) => text.ToString());
        for (int index = opened.Length - 1; index >= 0; index--)
        {
            opened[index]?.Dispose();
        }
    }

    private bool Encloses(Scope scope) => scope.Method is null || replay.Runner.Running?.IsWithin(scope.Method) == true;

    private sealed class Scope(List<Scope> open, TaskScope? method, LogState state) : IDisposable
    {
        public TaskScope? Method => method;

        public LogState State => state;

        public void Dispose() => open.Remove(this);
    }
}
