using Dike.AspNetCore.Errors;
using Dike.AspNetCore.Streams;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Api;

/// <summary>A command, or a query and its watch.</summary>
internal sealed class CallRoute(ApiMachine machine, ApiMethod method)
    : ApiRoute(machine, method.Contract.IsQuery ? HttpMethods.Get : HttpMethods.Post, "/{key}/" + method.Segment)
{
    public ApiMethod Method => method;

    protected override async Task AnswerAsync(HttpContext http)
    {
        HttpRequest request = http.Request;
        bool isQuery = method.Contract.IsQuery;
        byte[] arguments = UrlArguments.Read(request, isQuery ? method : null, []);
        string? once = null;
        if (!isQuery)
        {
            once = request.Headers.ContainsKey("Idempotency-Key") ? request.GetDikeIdempotencyKey() : null;
            arguments = await BodyArguments.ReadAsync(request, method, Machine.MaxBodyBytes).ConfigureAwait(false);
        }

        ICallChannel channel = Machine.Channel(ApiMachine.KeyOf(http), once);
        if (isQuery && WantsStream(request))
        {
            IAsyncEnumerable<byte[]> watch = channel.WatchAsync(method.Contract, arguments, ApiMethod.Encode, ApiMethod.Decode, default);
            await new DikeStreamResult().Watch(watch, null, (value, _) => method.Render(value)).ExecuteAsync(http).ConfigureAwait(false);
            return;
        }

        byte[] result;
        try
        {
            result = await channel.CallAsync(method.Contract, arguments, ApiMethod.Encode, ApiMethod.Decode, http.RequestAborted)
                .ConfigureAwait(false);
        }
        catch (ArgumentException)
        {
            throw new InvalidRequestException("body", "The arguments are too large for one call.", StatusCodes.Status413PayloadTooLarge);
        }

        if (method.Result is null)
        {
            http.Response.StatusCode = StatusCodes.Status204NoContent;
            return;
        }

        await WriteAsync(http, JsonLine.Of(method.Render(result))).ConfigureAwait(false);
    }

    /// <summary>Generated clients accept every type that the document lists, and then expect JSON.</summary>
    private static bool WantsStream(HttpRequest request) => request.Headers.Accept.ToString() is var accept
        && accept.Contains(StreamPump.ContentType, StringComparison.OrdinalIgnoreCase)
        && !accept.Contains("application/json", StringComparison.OrdinalIgnoreCase);
}
