using Dike.AspNetCore.Errors;
using Dike.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.AspNetCore.DataProtection;

/// <summary>
/// Answers 503 to a request that has needed the Data Protection keys in vain. The framework would serve its user as a stranger, or refuse its
/// token for good. So the request's endpoint no longer runs, and what the app still writes is dropped. Thread-safe.
/// </summary>
internal sealed class KeylessRequest(HttpContext http)
{
    private static readonly AsyncLocal<KeylessRequest?> OfFlow = new();
    private static readonly Endpoint Nothing = new(static _ => Task.CompletedTask, null, "No Data Protection keys");

    private readonly Lock _gate = new();
    private DikeException? _cause;
    private bool _isEnded;

    public static KeylessRequest? Current => OfFlow.Value;

    public void Fail(DikeException cause)
    {
        lock (_gate)
        {
            if (!_isEnded && _cause is null && !http.Response.HasStarted)
            {
                _cause = cause;
                http.Features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(Stream.Null));
                http.SetEndpoint(Nothing);
            }
        }
    }

    private static async Task ServeAsync(HttpContext http, RequestDelegate next)
    {
        IHttpResponseBodyFeature? body = http.Features.Get<IHttpResponseBodyFeature>();
        KeylessRequest request = OfFlow.Value = new(http);
        using SentCommands? own = SentCommands.Current is null ? SentCommands.Begin() : null;
        try
        {
            await next(http).ConfigureAwait(false);
        }
        catch (Exception) when (request._cause is not null)
        {
            // The app has failed for want of the keys.
        }
        finally
        {
            request.End();
        }

        if (request._cause is { } cause)
        {
            http.Features.Set(body);
            await AnswerAsync(http, cause).ConfigureAwait(false);
        }
    }

    private static async Task AnswerAsync(HttpContext http, DikeException cause)
    {
        if (http.Response.HasStarted)
        {
            http.Abort();
            return;
        }

        // The outcome of the cause is that of storing a key, and not that of the request.
        var error = new DikeUnavailableException($"The request needs the Data Protection keys. {cause.Message}", CommandId.None);
        http.Response.Clear();
        http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        if (http.RequestServices.GetService<DikeExceptionHandler>() is { } errors)
        {
            await errors.TryHandleAsync(http, error, http.RequestAborted).ConfigureAwait(false);
        }
    }

    /// <summary>Work that the request has started can outlive it.</summary>
    private void End()
    {
        lock (_gate)
        {
            _isEnded = true;
        }
    }

    internal sealed class Startup : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(ServeAsync));
    }
}
