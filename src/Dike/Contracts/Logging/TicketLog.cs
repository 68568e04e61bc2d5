using Microsoft.Extensions.Logging;

namespace Dike;

/// <summary>What Dike adds to the log lines of a command that answers a ticket.</summary>
internal static partial class TicketLog
{
    [LoggerMessage(
        2505,
        LogLevel.Error,
        "This command has tried to answer a ticket of another key, so it got false, and the caller still waits. "
        + "Send the ticket back in a message, and answer it on the key that deferred it.")]
    public static partial void OfOtherKey(ILogger logger);
}
