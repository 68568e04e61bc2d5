using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Dike.AspNetCore.Errors;

/// <summary>
/// Writes the response wherever the exception is caught first: in <c>UseExceptionHandler</c>, in the developer exception page, or around
/// a pipeline that has neither.
/// </summary>
internal sealed class DikeExceptionHandler(
    IProblemDetailsService problems, IOptions<DikeProblemDetailsOptions> options, IHostEnvironment environment, ILogger<DikeExceptionHandler> logger)
    : IExceptionHandler, IDeveloperPageExceptionFilter, IStartupFilter
{
    private readonly DikeProblemDetailsOptions _options = options.Value;

    public async ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken)
    {
        HttpResponse response = httpContext.Response;
        if (response.HasStarted || cancellationToken.IsCancellationRequested
            || ErrorResponse.Of(exception, _options, environment.IsDevelopment()) is not { Problem.Status: int status } error)
        {
            return false;
        }

        Log(exception, status);
        response.Clear();
        response.StatusCode = status;
        response.Headers.CacheControl = "no-store";
        response.Headers.RetryAfter = error.RetryAfterSeconds?.ToString(CultureInfo.InvariantCulture);
        var context = new ProblemDetailsContext { HttpContext = httpContext, ProblemDetails = error.Problem, Exception = exception };
        if (!await problems.TryWriteAsync(context).ConfigureAwait(false))
        {
            // A caller that does not accept JSON still needs the outcome.
            await TypedResults.Problem(error.Problem).ExecuteAsync(httpContext).ConfigureAwait(false);
        }

        return true;
    }

    public async Task HandleExceptionAsync(ErrorContext errorContext, Func<ErrorContext, Task> next)
    {
        HttpContext http = errorContext.HttpContext;
        if (!await TryHandleAsync(http, errorContext.Exception, http.RequestAborted).ConfigureAwait(false))
        {
            await next(errorContext).ConfigureAwait(false);
        }
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(CatchAsync));

    private async Task CatchAsync(HttpContext http, RequestDelegate next)
    {
        try
        {
            await next(http).ConfigureAwait(false);
        }
        catch (Exception error) when (error is DikeException or DikeCanceledException)
        {
            if (!await TryHandleAsync(http, error, http.RequestAborted).ConfigureAwait(false))
            {
                throw;
            }
        }
    }

    private void Log(Exception exception, int status)
    {
        LogLevel level = exception is CommandRejectedException ? LogLevel.Debug
            : status == StatusCodes.Status500InternalServerError ? LogLevel.Error
            : LogLevel.Warning;
        string reason = PlainText.Escape(exception.Message);
        WebLog.CallFailed(logger, level, status, reason);
    }
}
