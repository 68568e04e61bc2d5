using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike;

/// <summary>Where and when a query runs. Add it as a parameter of a <see cref="QueryAttribute">query</see>; callers do not pass it.</summary>
public sealed class QueryContext
{
    private ILogger? _logger;
    private string? _settings;

    internal QueryContext(string key, int partition, DateTimeOffset time) => (Key, Partition, Time) = (key, partition, time);

    /// <summary>The key that is read.</summary>
    public string Key { get; }

    /// <summary>The partition of that key.</summary>
    public int Partition { get; }

    /// <summary>The cluster's time in UTC, but never before the <see cref="CommandContext.Time"/> of a command that the query sees.</summary>
    /// <remarks>Later commands and queries of the key get no earlier time. A stale query that a follower answers does not promise that.</remarks>
    public DateTimeOffset Time { get; }

    /// <summary>A logger of the machine's category. The node that answers writes its lines, each time that the query runs.</summary>
    public ILogger Logger => _logger ??= new HandlerLogger();

    /// <summary>What the query has logged; null if nothing.</summary>
    internal List<HandlerLine>? Lines => (_logger as HandlerLogger)?.Lines;

    /// <summary>In the form of <see cref="HandlerSettings"/>; null if there are none.</summary>
    internal string? Settings { init => _settings = value; }

    /// <summary>Finds the outcomes that a key's workflow has not got. Null outside a replica.</summary>
    internal Func<string, HeldOutcome[]>? FindHeldOutcomes { get; init; }

    /// <summary>Makes a context for a unit test.</summary>
    /// <param name="key">The key.</param>
    /// <param name="time">The time. Default: the Unix epoch.</param>
    /// <param name="partition">The partition.</param>
    /// <returns>The context.</returns>
    public static QueryContext ForTest(string key = "key", DateTimeOffset? time = null, int partition = 0)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new QueryContext(key, partition, time?.ToUniversalTime() ?? DateTimeOffset.UnixEpoch);
    }

    /// <summary>Reads one of the machine's settings, as the node that answers has it now.</summary>
    /// <inheritdoc cref="CommandContext.GetSetting{T}(string)"/>
    public T GetSetting<T>(string name) => HandlerSettings.Get<T>(_settings, name, FeatureLevels.Newest);

    /// <summary>Reads a setting that may be missing, as the node that answers has it now.</summary>
    /// <inheritdoc cref="CommandContext.GetSetting{T}(string, T)"/>
    public T GetSetting<T>(string name, T defaultValue) => HandlerSettings.Get(_settings, name, FeatureLevels.Newest, defaultValue);

    /// <summary>Sets the <see cref="Logger"/> of a context from <see cref="ForTest"/>, which otherwise writes nowhere.</summary>
    /// <param name="logger">Gets each line at once.</param>
    /// <returns>This context.</returns>
    public QueryContext WithLogger(ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(logger);
        _logger = logger;
        return this;
    }

    /// <summary>Gives a context from <see cref="ForTest"/> a setting.</summary>
    /// <param name="name">Its path.</param>
    /// <param name="value">Its value, as the configuration has it.</param>
    /// <returns>This context.</returns>
    public QueryContext WithSetting(string name, string value)
    {
        _settings = HandlerSettings.Prepend(_settings, name, value);
        return this;
    }
}
