using Microsoft.Extensions.Logging;

namespace Dike.AspNetCore;

internal static partial class WebLog
{
    public const string PolicyMissing =
        "Outside the Development environment, the Dike dashboard needs an authorization policy and must not allow anonymous access. "
        + "Call RequireAuthorization on the result of MapDikeDashboard. That also needs AddAuthorization and, for a policy about users, "
        + "an authentication scheme. See docs/operations/dashboard.md.";

    [LoggerMessage(EventId = 3010, Message = "A Dike call failed, and the request was answered with status {Status}: {Reason}")]
    public static partial void CallFailed(ILogger logger, LogLevel level, int status, string reason);

    [LoggerMessage(3011, LogLevel.Error, PolicyMissing)]
    public static partial void DashboardUnprotected(ILogger logger);

    [LoggerMessage(3012, LogLevel.Warning,
        "An IExceptionHandler was added before AddDikeProblemDetails, so it sees Dike's exceptions first. If it handles every exception, "
        + "callers lose their status and outcome. Call AddDikeProblemDetails before AddExceptionHandler.")]
    public static partial void EarlierHandler(ILogger logger);
}
