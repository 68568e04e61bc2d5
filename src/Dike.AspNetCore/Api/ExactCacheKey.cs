using Dike.AspNetCore.Errors;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;

namespace Dike.AspNetCore.Api;

/// <summary>
/// Keeps the output cache's entries of different keys and users apart. That cache ignores the case of a path, and knows nothing of a key that
/// comes from a claim. This policy caches nothing by itself.
/// </summary>
/// <param name="route">The route.</param>
/// <param name="inner">The endpoint's own policy, which this one hides from the middleware; or null.</param>
internal sealed class ExactCacheKey(ApiRoute route, IOutputCachePolicy? inner) : IOutputCachePolicy
{
    public static void AddTo(EndpointBuilder endpoint, ApiRoute route)
    {
        if (HttpMethods.IsGet(route.Verb))
        {
            endpoint.Metadata.Add(new ExactCacheKey(route, endpoint.Metadata.OfType<IOutputCachePolicy>().LastOrDefault()));
        }
    }

    public async ValueTask CacheRequestAsync(OutputCacheContext context, CancellationToken cancellation)
    {
        if (inner is not null)
        {
            await inner.CacheRequestAsync(context, cancellation).ConfigureAwait(false);
        }

        HttpContext http = context.HttpContext;
        IEnumerable<string> values = http.Request.RouteValues.Values.Select(value => $"{value}")
            .Concat(route.Templates.SelectMany(template => template.UserValues(http)));
        try
        {
            context.CacheVaryByRules.VaryByValues["dike"] = string.Join('/', values.Select(Uri.EscapeDataString));
        }
        catch (InvalidRequestException)
        {
            // The route refuses this user, and a refusal is not cached.
            context.CacheVaryByRules.VaryByValues["dike"] = "/refused";
        }
    }

    public ValueTask ServeFromCacheAsync(OutputCacheContext context, CancellationToken cancellation) =>
        inner?.ServeFromCacheAsync(context, cancellation) ?? ValueTask.CompletedTask;

    public async ValueTask ServeResponseAsync(OutputCacheContext context, CancellationToken cancellation)
    {
        if (inner is not null)
        {
            await inner.ServeResponseAsync(context, cancellation).ConfigureAwait(false);
        }

        // A cached answer would bypass the policy's check of each key.
        if (route is KeysRoute || route.ChecksBuiltKey || (route is PageRoute or OwnerRoute && route.PolicyMayReadKey))
        {
            context.AllowCacheStorage = false;
        }
    }
}
