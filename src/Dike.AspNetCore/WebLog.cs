using Microsoft.Extensions.Logging;

namespace Dike.AspNetCore;

internal static partial class WebLog
{
    public const string PolicyMissing =
        "Outside the Development environment, the Dike dashboard needs an authorization policy and must not allow anonymous access. "
        + "Call RequireAuthorization on the result of MapDikeDashboard. That also needs AddAuthorization and, for a policy about users, "
        + "an authentication scheme. See docs/operations/dashboard.md.";

    public const string NoUserId =
        "A signed-in user has no name identifier, sub or name, so Dike cannot keep that user's idempotency keys apart from those of others. "
        + "Set DikeHttpOptions.UserIdClaim to the claim that identifies your users.";

    [LoggerMessage(EventId = 3010, Message = "A Dike call failed, and the request was answered with status {Status}: {Reason}")]
    public static partial void CallFailed(ILogger logger, LogLevel level, int status, string reason);

    [LoggerMessage(3011, LogLevel.Error, PolicyMissing)]
    public static partial void DashboardUnprotected(ILogger logger);

    [LoggerMessage(3012, LogLevel.Warning,
        "An IExceptionHandler was added before AddDikeProblemDetails, so it sees Dike's exceptions first. If it handles every exception, "
        + "callers lose their status and outcome. Call AddDikeProblemDetails before AddExceptionHandler.")]
    public static partial void EarlierHandler(ILogger logger);

    [LoggerMessage(3013, LogLevel.Warning, "MapDike serves {Machine}, but {Problem}.")]
    public static partial void RouteIsUnsafe(ILogger logger, string machine, string problem);

    [LoggerMessage(3014, LogLevel.Warning, NoUserId)]
    public static partial void UserHasNoId(ILogger logger);

    [LoggerMessage(3020, LogLevel.Information, "{User} sends {Command} to {Ring} '{Key}' from the dashboard.")]
    public static partial void WorkflowAction(ILogger logger, string user, string command, string ring, string key);
}
