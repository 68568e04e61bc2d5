using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace Dike.AspNetCore.Api;

/// <summary>
/// Decodes the key while the route is matched, so that a policy sees the very key that is called. Servers decode a path except for %2F,
/// so only the raw target tells "a/b" from "a%2Fb".
/// </summary>
internal sealed class RouteKey : IRouteConstraint
{
    public const string Name = "key";

    private const string Slash = "%2F";
    private const StringComparison AnyCase = StringComparison.OrdinalIgnoreCase;

    public bool Match(HttpContext? httpContext, IRouter? route, string routeKey, RouteValueDictionary values, RouteDirection routeDirection)
    {
        if (routeDirection != RouteDirection.IncomingRequest || values[routeKey] is not string routed || !routed.Contains(Slash, AnyCase))
        {
            return true;
        }

        // A test server has no raw target.
        string slashed = routed.Replace(Slash, "/", AnyCase);
        string? target = httpContext?.Features.Get<IHttpRequestFeature>()?.RawTarget;
        string key = target?.Split('?')[0].TrimEnd('/').Split('/') is [.., string raw, _] ? Uri.UnescapeDataString(raw) : slashed;
        values[routeKey] = key;

        // If a rewrite has moved the key, it cannot be told.
        return key.Replace(Slash, "/", AnyCase) == slashed;
    }
}
