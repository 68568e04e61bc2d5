using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.AspNetCore.Api;

/// <summary>Keeps an app from starting with an unprotected route. ASP.NET Core would build the endpoints only at the first request.</summary>
internal sealed class ApiStartup : IStartupFilter
{
    public bool HasApi { get; set; }

    public static void RequirePolicy(EndpointBuilder endpoint)
    {
        if (!endpoint.Metadata.Any(one => one is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData or IAllowAnonymous))
        {
            throw new InvalidOperationException(
                $"The route '{endpoint.DisplayName}' would let every caller reach every key. Call RequireAuthorization with a policy, "
                + "or else AllowAnonymous, on the result of MapDike or on its route group. See docs/guides/http.md.");
        }
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        next(app);
        if (HasApi)
        {
            _ = app.ApplicationServices.GetRequiredService<EndpointDataSource>().Endpoints;
        }
    };
}
