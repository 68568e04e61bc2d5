using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Dike.AspNetCore.Errors;

/// <summary>Adds a middleware right after the developer exception page, which logs an exception as unhandled before it asks its filters.</summary>
internal sealed class InsideDeveloperPage(IApplicationBuilder app, Func<HttpContext, RequestDelegate, Task> inside) : IApplicationBuilder
{
    /// <summary>ASP.NET Core announces the page under this key, for its own middleware analysis.</summary>
    private const string NextName = "analysis.NextMiddlewareName";

    private bool _isAdded;

    public IServiceProvider ApplicationServices { get => app.ApplicationServices; set => app.ApplicationServices = value; }

    public IFeatureCollection ServerFeatures => app.ServerFeatures;

    public IDictionary<string, object?> Properties => app.Properties;

    public RequestDelegate Build() => app.Build();

    public IApplicationBuilder New() => app.New();

    public IApplicationBuilder Use(Func<RequestDelegate, RequestDelegate> middleware)
    {
        bool isPage = Properties.TryGetValue(NextName, out object? name) && Equals(name, typeof(DeveloperExceptionPageMiddleware).FullName);
        app.Use(middleware);
        if (isPage && !_isAdded)
        {
            _isAdded = true;
            app.Use(inside);
        }

        return this;
    }
}
