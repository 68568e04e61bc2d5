using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.AspNetCore.Api;

/// <summary>Asks a route's policy about a key that is not in the path. The authorization middleware has seen only the empty key.</summary>
internal sealed class KeyPolicy(HttpContext http, AuthorizationPolicy policy)
{
    private readonly IAuthorizationService _service = http.RequestServices.GetRequiredService<IAuthorizationService>();

    /// <summary>What the middleware has applied to the request, or null if it has applied nothing.</summary>
    public static async Task<KeyPolicy?> OfAsync(HttpContext http)
    {
        EndpointMetadataCollection metadata = http.GetEndpoint()!.Metadata;
        if (metadata.GetMetadata<IAllowAnonymous>() is not null)
        {
            return null;
        }

        IAuthorizationRequirement[] more = [.. metadata.GetOrderedMetadata<IAuthorizationRequirementData>().SelectMany(one => one.GetRequirements())];
        IEnumerable<AuthorizationPolicy> policies = metadata.GetOrderedMetadata<AuthorizationPolicy>();
        AuthorizationPolicy? all = await AuthorizationPolicy.CombineAsync(
            http.RequestServices.GetRequiredService<IAuthorizationPolicyProvider>(),
            metadata.GetOrderedMetadata<IAuthorizeData>(),
            more.Length == 0 ? policies : policies.Append(new AuthorizationPolicy(more, []))).ConfigureAwait(false);
        return all is null ? null : new(http, all);
    }

    /// <summary>The policy finds the key in the route value <c>key</c>, as in a route for one key.</summary>
    /// <param name="key">As a URL has it, before <c>KeyFrom</c>. If the template has no <c>{key}</c>, the key that it builds.</param>
    public async Task<bool> AdmitsAsync(string? key)
    {
        object? routed = http.Request.RouteValues[RouteKey.Name];
        http.Request.RouteValues[RouteKey.Name] = key;
        try
        {
            return (await _service.AuthorizeAsync(http.User, http, policy).ConfigureAwait(false)).Succeeded;
        }
        finally
        {
            http.Request.RouteValues[RouteKey.Name] = routed;
        }
    }
}
