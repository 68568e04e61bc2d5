using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.AspNetCore.Api;

/// <summary>Asks a route's policy about a key that is not in the path. The authorization middleware has seen only the empty key.</summary>
internal sealed class KeyPolicy(HttpContext http, AuthorizationPolicy policy)
{
    /// <summary>What the middleware has applied to the request, or null if it has applied nothing.</summary>
    public static async Task<KeyPolicy?> OfAsync(HttpContext http)
    {
        EndpointMetadataCollection metadata = http.GetEndpoint()?.Metadata ?? EndpointMetadataCollection.Empty;
        if (metadata.GetMetadata<IAllowAnonymous>() is not null || http.RequestServices.GetService<IAuthorizationPolicyProvider>() is not { } named)
        {
            return null;
        }

        IAuthorizationRequirement[] more = [.. metadata.GetOrderedMetadata<IAuthorizationRequirementData>().SelectMany(one => one.GetRequirements())];
        IEnumerable<AuthorizationPolicy> policies = metadata.GetOrderedMetadata<AuthorizationPolicy>();
        AuthorizationPolicy? all = await AuthorizationPolicy.CombineAsync(
            named,
            metadata.GetOrderedMetadata<IAuthorizeData>(),
            more.Length == 0 ? policies : policies.Append(new AuthorizationPolicy(more, []))).ConfigureAwait(false);
        return all is null ? null : new(http, all);
    }

    /// <summary>The policy finds the key in the route value <c>key</c>, as in a route for one key.</summary>
    /// <param name="key">As a URL has it, before <c>KeyFrom</c>. If the template has no <c>{key}</c>, the key that it builds.</param>
    public Task<bool> AdmitsAsync(string? key) => AdmitsAsync(key, http.RequestServices);

    /// <summary>Whether the request would pass now. Its handlers get a new scope, because the request's may have cached their data.</summary>
    public async Task<bool> StillAdmitsAsync()
    {
        AsyncServiceScope scope = http.RequestServices.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            ApiRoute? route = http.GetEndpoint()?.Metadata.GetMetadata<ApiRoute>();
            IServiceProvider services = scope.ServiceProvider;
            return await PassesAsync(services).ConfigureAwait(false)
                && (route is not { ChecksBuiltKey: true } || await AdmitsAsync(route.Machine.KeyOf(http), services).ConfigureAwait(false));
        }
    }

    private async Task<bool> PassesAsync(IServiceProvider services) =>
        (await services.GetRequiredService<IAuthorizationService>().AuthorizeAsync(http.User, http, policy).ConfigureAwait(false)).Succeeded;

    private async Task<bool> AdmitsAsync(string? key, IServiceProvider services)
    {
        object? routed = http.Request.RouteValues[RouteKey.Name];
        http.Request.RouteValues[RouteKey.Name] = key;
        try
        {
            return await PassesAsync(services).ConfigureAwait(false);
        }
        finally
        {
            http.Request.RouteValues[RouteKey.Name] = routed;
        }
    }
}
