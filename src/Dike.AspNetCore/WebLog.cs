using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Dike.AspNetCore;

internal static partial class WebLog
{
    public const string PolicyMissing =
        "Outside the Development environment, the Dike dashboard needs an authorization policy and must not allow anonymous access. "
        + "Call RequireAuthorization on the result of MapDikeDashboard, with a policy that asks for more than signing in, such as a role. "
        + "That also needs AddAuthorization and, for a policy about users, an authentication scheme. See docs/operations/dashboard.md.";

    [LoggerMessage(EventId = 3010, Message = "A Dike call failed, and the request was answered with status {Status}: {Reason}")]
    public static partial void CallFailed(ILogger logger, LogLevel level, int status, string reason, Exception? error);

    [LoggerMessage(3011, LogLevel.Error, PolicyMissing)]
    public static partial void DashboardUnprotected(ILogger logger);

    [LoggerMessage(3012, LogLevel.Warning,
        "An IExceptionHandler was added before AddDikeProblemDetails, so it sees Dike's exceptions first. If it handles every exception, "
        + "callers lose their status and outcome. Call AddDikeProblemDetails before AddExceptionHandler.")]
    public static partial void EarlierHandler(ILogger logger);

    [LoggerMessage(EventId = 3015, Message = "The health check {Check} is {Status}: {Reason}")]
    public static partial void ProbeFails(ILogger logger, LogLevel level, string check, HealthStatus status, string? reason, Exception? error);

    [LoggerMessage(3020, LogLevel.Information, "{User} sends {Command} to {Ring} '{Key}' from the dashboard.")]
    public static partial void WorkflowAction(ILogger logger, string user, string command, string ring, string key);

    [LoggerMessage(EventId = 3025, Message = "This host can neither issue nor accept cookies until it has read its Data Protection keys. {Reason}")]
    public static partial void KeysUnread(ILogger logger, LogLevel level, string reason);

    [LoggerMessage(3026, LogLevel.Error,
        "These Data Protection keys were stored before the app had an encryptor: {Keys}. Anyone with a data directory or any backup can sign in "
        + "with them, also after they have expired. Call IKeyManager.RevokeAllKeys once, and restart the hosts. That signs all users out.")]
    public static partial void PlainKeys(ILogger logger, string keys);
}
