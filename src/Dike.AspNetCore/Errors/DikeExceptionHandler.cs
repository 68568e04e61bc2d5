using System.Globalization;
using Dike.AspNetCore.Api;
using Dike.AspNetCore.DataProtection;
using Dike.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Dike.AspNetCore.Errors;

/// <summary>
/// Writes the response wherever the exception is caught first: in <c>UseExceptionHandler</c>, in the developer exception page, or around
/// a pipeline that has neither.
/// </summary>
internal sealed class DikeExceptionHandler(
    IProblemDetailsService problems,
    IOptions<DikeProblemDetailsOptions> options,
    IHostEnvironment environment,
    ILogger<DikeExceptionHandler> logger)
    : IExceptionHandler, IDeveloperPageExceptionFilter, IStartupFilter
{
    /// <summary>What a handler may have set for the answer that it no longer gives.</summary>
    private static readonly string[] HeadersOfSuccess =
    [
        HeaderNames.ContentType, HeaderNames.ContentLength, HeaderNames.ContentEncoding, HeaderNames.ContentDisposition, HeaderNames.ContentRange,
        HeaderNames.ContentLocation, HeaderNames.Location, HeaderNames.ETag, HeaderNames.LastModified, HeaderNames.Expires,
    ];

    private readonly DikeProblemDetailsOptions _options = options.Value;
    private readonly DikeProblemDetailsOptions _apiOptions = options.Value.ForApi();

    /// <summary>Whether callers see no error texts of workflows.</summary>
    public bool HidesInternals { get; } = !environment.IsDevelopment();

    /// <summary>Logs one of Dike's exceptions, and says what the caller learns of it. Returns null for any other.</summary>
    public ErrorResponse? Describe(HttpContext http, Exception exception)
    {
        var error = ErrorResponse.Of(exception, IsOfApi(http) ? _apiOptions : _options, environment.IsDevelopment());
        if (exception is InvalidRequestException or AppCodeException { Place: not null } && MayBeRepeat(http))
        {
            // The first request with this key may have come before a deploy made the rules stricter.
            error?.Problem.Extensions["outcome"] = nameof(Outcome.Unknown);
            if (error?.Problem.Detail == ErrorText.Words(Outcome.NotApplied))
            {
                error!.Problem.Detail = "This request was not applied. An earlier one with its idempotency key may have been.";
            }
        }

        if (HttpMethods.IsGet(http.Request.Method) && error?.Problem.Detail == ErrorText.Words(Outcome.NotApplied))
        {
            error!.Problem.Detail = ErrorText.Unchanged;
        }

        if (error?.Problem.Status is int status)
        {
            Log(exception, status);
        }

        return error;
    }

    /// <summary>Answers for the whole request, which may have sent other commands than the one that has failed.</summary>
    public async ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken) =>
        !cancellationToken.IsCancellationRequested && await TryAnswerAsync(httpContext, exception, SentCommands.Current).ConfigureAwait(false);

    /// <summary>Answers for the one call that a route of <c>MapDike</c> makes. A command that middleware has sent does not count.</summary>
    public ValueTask<bool> TryAnswerCallAsync(HttpContext http, Exception exception) => TryAnswerAsync(http, exception, sent: null);

    public async Task HandleExceptionAsync(ErrorContext errorContext, Func<ErrorContext, Task> next)
    {
        HttpContext http = errorContext.HttpContext;
        if (!await TryHandleAsync(http, errorContext.Exception, http.RequestAborted).ConfigureAwait(false))
        {
            await next(errorContext).ConfigureAwait(false);
        }
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next)
    {
        if (_options.HasEarlierHandler)
        {
            WebLog.EarlierHandler(logger);
        }

        return app =>
        {
            app.Use(CatchAsync);
            next(environment.IsDevelopment() ? new InsideDeveloperPage(app, (http, rest) => CatchAsync(http, rest, IsRoutine)) : app);
        };
    }

    private static bool MayBeRepeat(HttpContext http) =>
        !HttpMethods.IsGet(http.Request.Method) && http.Request.Headers.ContainsKey("Idempotency-Key");

    private static bool IsOfApi(HttpContext http) => http.GetEndpoint()?.Metadata.GetMetadata<ApiRoute>() is not null;

    /// <summary>Keeps what middleware has set, such as a correlation id, unless the app's own code has failed.</summary>
    private static void Clear(HttpContext http, Exception error)
    {
        bool isOfApi = IsOfApi(http);
        KeyValuePair<string, StringValues>[] kept = isOfApi || IsRoutine(error) ? [.. http.Response.Headers] : [];
        http.Response.Clear();
        foreach ((string name, StringValues value) in kept.ExceptBy(HeadersOfSuccess, header => header.Key, StringComparer.OrdinalIgnoreCase))
        {
            // A route of the app may have signed the user in before its command was rejected.
            if (isOfApi || !name.Equals(HeaderNames.SetCookie, StringComparison.OrdinalIgnoreCase))
            {
                http.Response.Headers[name] = value;
            }
        }
    }

    /// <summary>Whether it is an ordinary answer to the caller, whose stack helps no developer.</summary>
    private static bool IsRoutine(Exception error) =>
        error is CommandRejectedException or IdempotencyHeaderException or InvalidRequestException || PageErrors.IsMarked(error);

    private async ValueTask<bool> TryAnswerAsync(HttpContext http, Exception exception, SentCommands? sent)
    {
        HttpResponse response = http.Response;
        if (response.HasStarted || Describe(http, exception) is not { Problem.Status: int status } error)
        {
            return false;
        }

        if (sent?.MayHaveAppliedBesides(exception) == true)
        {
            error = error.AfterOtherCommand();
        }

        Clear(http, exception);
        response.StatusCode = status;
        response.Headers.CacheControl = "no-store";
        response.Headers.RetryAfter = error.RetryAfterSeconds?.ToString(CultureInfo.InvariantCulture);
        await WriteAsync(new() { HttpContext = http, ProblemDetails = error.Problem, Exception = exception }).ConfigureAwait(false);
        return true;
    }

    /// <summary>Steers every request to the app's own writer or ASP.NET Core's default one, which customizes the finished body once.</summary>
    private async Task WriteAsync(ProblemDetailsContext context)
    {
        HttpContext http = context.HttpContext;
        Endpoint? endpoint = http.GetEndpoint();
        StringValues accept = http.Request.Headers.Accept;
        try
        {
            if (endpoint?.Metadata.GetMetadata<ControllerAttribute>() is not null)
            {
                // MVC's writer takes every controller's errors, then writes nothing or customizes a copy without our members.
                http.SetEndpoint(null);
            }

            if (!await problems.TryWriteAsync(context).ConfigureAwait(false))
            {
                // A caller that does not accept JSON still needs the outcome.
                http.Request.Headers.Accept = "application/problem+json";
                if (!await problems.TryWriteAsync(context).ConfigureAwait(false))
                {
                    await TypedResults.Problem(context.ProblemDetails).ExecuteAsync(http).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            http.SetEndpoint(endpoint);
            http.Request.Headers.Accept = accept;
        }
    }

    private async Task CatchAsync(HttpContext http, RequestDelegate next)
    {
        // Whichever of the two startup filters comes first notes the commands for both.
        using SentCommands? sent = KeylessRequest.Current is null ? SentCommands.Begin() : null;
        await CatchAsync(http, next, static error => error is DikeException or DikeCanceledException || IsRoutine(error)).ConfigureAwait(false);
    }

    private async Task CatchAsync(HttpContext http, RequestDelegate next, Func<Exception, bool> catches)
    {
        try
        {
            await next(http).ConfigureAwait(false);
        }
        catch (Exception error) when (catches(error))
        {
            if (!await TryHandleAsync(http, error, http.RequestAborted).ConfigureAwait(false))
            {
                throw;
            }
        }
    }

    private void Log(Exception exception, int status)
    {
        LogLevel level = IsRoutine(exception) ? LogLevel.Debug
            : status == StatusCodes.Status500InternalServerError ? LogLevel.Error
            : LogLevel.Warning;
        string reason = PlainText.Escape(exception.Message);
        WebLog.CallFailed(logger, level, status, reason, (exception as AppCodeException)?.InnerException);
    }
}
