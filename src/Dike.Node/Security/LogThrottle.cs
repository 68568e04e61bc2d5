using Microsoft.Extensions.Logging;

namespace Dike.Node.Security;

/// <summary>Keeps an event that callers can cause at will from flooding the log.</summary>
internal sealed class LogThrottle(NodePlatform platform)
{
    public const int LinesPerMinute = 20;

    private readonly Lock _lock = new();
    private long _windowEndMs = long.MinValue;
    private long _lines;

    /// <summary>The level for the next line: Debug once this minute's lines are used up.</summary>
    public LogLevel Level(LogLevel usual)
    {
        lock (_lock)
        {
            if (platform.MonotonicMs >= _windowEndMs)
            {
                (_windowEndMs, _lines) = (platform.MonotonicMs + TimeSpan.MillisecondsPerMinute, 0);
            }

            return ++_lines <= LinesPerMinute ? usual : LogLevel.Debug;
        }
    }
}
