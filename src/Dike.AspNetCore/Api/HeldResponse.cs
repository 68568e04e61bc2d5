using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Dike.AspNetCore.Api;

/// <summary>The innermost endpoint filter. It returns a route's answer as a result, which the app's filters can change or replace.</summary>
internal static class HeldResponse
{
    /// <summary>Call it after the app's conventions. An endpoint without filters writes its answer directly.</summary>
    public static void AddTo(EndpointBuilder endpoint, ApiRoute route)
    {
        if (endpoint.FilterFactories.Count > 0)
        {
            endpoint.FilterFactories.Add((_, next) => call => route.Streams(call.HttpContext.Request) ? next(call) : HoldAsync(call, next));
        }
    }

    private static async ValueTask<object?> HoldAsync(EndpointFilterInvocationContext call, EndpointFilterDelegate next)
    {
        HttpContext http = call.HttpContext;
        IHttpResponseBodyFeature original = http.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        using var body = new MemoryStream();
        var held = new StreamResponseBodyFeature(body);
        http.Features.Set<IHttpResponseBodyFeature>(held);
        try
        {
            await next(call).ConfigureAwait(false);
            await held.CompleteAsync().ConfigureAwait(false);
        }
        finally
        {
            http.Features.Set(original);
        }

        http.Response.ContentLength = null;
        return body.Length == 0 ? Results.Empty : Results.Text(body.ToArray(), http.Response.ContentType, http.Response.StatusCode);
    }
}
