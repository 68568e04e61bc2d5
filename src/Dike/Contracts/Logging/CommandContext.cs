using Microsoft.Extensions.Logging;

namespace Dike;

// What a command logs.
public sealed partial class CommandContext
{
    private ILogger? _logger;

    /// <summary>
    /// A logger of the machine's category. One node writes its lines after the command has run, also if the command rejects or throws.
    /// Other replicas and replays write nothing.
    /// </summary>
    /// <remarks><see cref="ILogger.IsEnabled"/> is true for every level, so that replicas cannot differ. Filters apply afterwards.</remarks>
    public ILogger Logger => _logger ??= new HandlerLogger { IsFrozen = _frozen };

    /// <summary>What the command has logged; null if nothing.</summary>
    internal List<HandlerLine>? Lines => (_logger as HandlerLogger)?.Lines;

    /// <summary>Sets the <see cref="Logger"/> of a context from <see cref="ForTest"/>, which otherwise writes nowhere.</summary>
    /// <param name="logger">Gets each line at once.</param>
    /// <returns>This context.</returns>
    /// <exception cref="InvalidOperationException">The context is that of a running command.</exception>
    public CommandContext WithLogger(ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(logger);
        RequireTest(nameof(WithLogger));
        _logger = logger;
        return this;
    }

    private void RequireTest(string method)
    {
        if (_desk is not null)
        {
            throw new InvalidOperationException($"{method} is for unit tests. Call it on the result of CommandContext.ForTest.");
        }
    }
}
