using System.Diagnostics.CodeAnalysis;
using Dike;
using Dike.AspNetCore.Api;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Serves state machines as JSON over HTTP.</summary>
public static class DikeApiExtensions
{
    /// <summary>
    /// Serves the chosen methods of a machine. The app starts only if you call <c>RequireAuthorization</c> or <c>AllowAnonymous</c> on the
    /// result or on an enclosing group. A policy finds the key in the route value <c>key</c>, which is empty for a route without that segment.
    /// A route that finds keys then asks the policy about each of them, and so does one that builds its key from other route parameters.
    /// </summary>
    /// <typeparam name="TMachine">The state machine.</typeparam>
    /// <param name="endpoints">The app or a route group.</param>
    /// <param name="prefix">What the routes begin with, such as <c>/accounts</c>. Several calls may share it.</param>
    /// <param name="configure">Names what is served.</param>
    /// <returns>A builder for all these routes.</returns>
    /// <exception cref="InvalidOperationException">Something cannot be served, or the client or <c>AddDikeProblemDetails</c> is missing.</exception>
    public static IEndpointConventionBuilder MapDike<[DynamicallyAccessedMembers(DeclaredPolicies.Methods)] TMachine>(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string prefix, Action<DikeApiBuilder> configure)
        where TMachine : class, IStateMachine<TMachine>
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentNullException.ThrowIfNull(configure);
        IServiceProvider services = endpoints.ServiceProvider;
        ApiStartup startup = services.GetServices<IStartupFilter>().OfType<ApiStartup>().FirstOrDefault()
            ?? throw new InvalidOperationException("MapDike needs Dike's problem details. Call builder.Services.AddDikeProblemDetails() first.");
        startup.Contracts.Add(TMachine.Contract);

        var api = new DikeApiBuilder();
        configure(api);
        RouteGroupBuilder group = endpoints.MapGroup(prefix);
        var machine = new ApiMachine(typeof(TMachine), TMachine.Contract.UsableFor(typeof(TMachine)), api, services);
        var audit = new RouteAudit(machine, api);
        var access = new AccessAudit(machine, api, startup, services);
        foreach (ApiRoute route in api.Build(machine))
        {
            // A list has the empty key and not null, which would equal the name of an anonymous user.
            RoutePattern pattern = route is PageRoute or KeysRoute or OwnerRoute || !machine.Key.HasKey
                ? RoutePatternFactory.Parse(route.Pattern, new RouteValueDictionary { [RouteKey.Name] = "" }, null)
                : RoutePatternFactory.Parse(route.Pattern, null, new RouteValueDictionary { [RouteKey.Name] = new RouteKey() });
            RequestDelegate serve = route.ServeAsync;
            IEndpointConventionBuilder endpoint = group.Map(pattern, serve).WithMetadata(route, new HttpMethodMetadata([route.Verb]));
            endpoint.Add(built => HeldResponse.AddTo(built, route));
            endpoint.Finally(built => ExactCacheKey.AddTo(built, route));
            endpoint.Finally(built => access.Check(route, built));
            endpoint.Finally(built => audit.Check(route, built));
            if (services.GetService<ApiRoute.Described>() is not null)
            {
                // The API explorer lists only endpoints that have a method.
                endpoint.WithMetadata(serve.Method).Finally(built => TagIfUntagged(built, route.Machine.Contract.Name));
            }
        }

        return group;
    }

    private static void TagIfUntagged(EndpointBuilder endpoint, string tag)
    {
        if (!endpoint.Metadata.OfType<TagsAttribute>().Any())
        {
            endpoint.Metadata.Add(new TagsAttribute(tag));
        }
    }
}
