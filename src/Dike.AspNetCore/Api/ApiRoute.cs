using Dike.AspNetCore.Errors;
using Dike.Json;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Api;

/// <summary>Serves one route of <c>MapDike</c>, and is in the metadata of its endpoint.</summary>
internal abstract class ApiRoute(ApiMachine machine, string verb, string pattern)
{
    public ApiMachine Machine => machine;

    public string Verb => verb;

    public string Pattern => pattern;

    /// <summary>Answers errors here, so that no handler of the app can lose their outcome.</summary>
    public async Task ServeAsync(HttpContext http)
    {
        try
        {
            http.Response.Headers.CacheControl = "no-store";
            await AnswerAsync(http).ConfigureAwait(false);
        }
        catch (Exception error) when (http.RequestAborted.IsCancellationRequested && error is OperationCanceledException or DikeException)
        {
            http.Abort();
        }
        catch (Exception error)
        {
            Exception shown = error is InvalidArgumentException invalid ? new InvalidRequestException(invalid.Place, invalid.Message) : error;
            if (!await machine.Errors.TryHandleAsync(http, shown, CancellationToken.None).ConfigureAwait(false))
            {
                throw;
            }
        }
    }

    protected static async Task WriteAsync(HttpContext http, ReadOnlyMemory<byte> json)
    {
        http.Response.ContentType = "application/json; charset=utf-8";
        http.Response.ContentLength = json.Length;
        await http.Response.BodyWriter.WriteAsync(json).ConfigureAwait(false);
    }

    protected abstract Task AnswerAsync(HttpContext http);

    /// <summary>The service by which Dike.OpenApi announces itself. Another generator would describe the routes without their types.</summary>
    internal sealed class Described;
}
