using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.AspNetCore.Api;

/// <summary>Keeps an app from starting with an unsafe route. ASP.NET Core would build the endpoints only at the first request.</summary>
internal sealed class ApiStartup : IStartupFilter
{
    /// <summary>Of each call of <c>MapDike</c>.</summary>
    public List<MachineContract> Contracts { get; } = [];

    /// <summary>Several calls of <c>MapDike</c> can build the same keys from users' ids.</summary>
    public ConcurrentDictionary<(Type Machine, string? Client, string? Ring, string? KeyTemplate), UserIds> UsersOfKeys { get; } = [];

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        next(app);
        if (Contracts.Count > 0)
        {
            _ = app.ApplicationServices.GetRequiredService<EndpointDataSource>().Endpoints;
        }
    };
}
