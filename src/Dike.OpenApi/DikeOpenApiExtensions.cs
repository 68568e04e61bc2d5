using Dike.AspNetCore.Api;
using Dike.OpenApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.OpenApi;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Describes Dike's routes and errors in OpenAPI documents.</summary>
public static class DikeOpenApiExtensions
{
    /// <summary>Adds the routes of <c>MapDike</c> to the documents of <c>AddOpenApi</c>, which you call too.</summary>
    /// <param name="services">The application's services.</param>
    /// <returns>The services.</returns>
    public static IServiceCollection AddDikeOpenApi(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(service => service.ServiceType == typeof(ApiRoute.Described)))
        {
            return services;
        }

        services.AddSingleton(new ApiRoute.Described());
        return services.ConfigureAll<OpenApiOptions>(options => options.AddOperationTransformer((operation, context, _) =>
        {
            if (context.Description.ActionDescriptor.EndpointMetadata.OfType<ApiRoute>().FirstOrDefault() is { } route)
            {
                new RouteDescription(route, operation, context).Write();
            }

            return Task.CompletedTask;
        }));
    }

    /// <summary>Lists the responses of <c>AddDikeProblemDetails</c> for routes of your own, with their code and outcome.</summary>
    /// <typeparam name="TBuilder">The kind of builder.</typeparam>
    /// <param name="builder">A route or a group.</param>
    /// <returns>The builder.</returns>
    public static TBuilder ProducesDikeProblems<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder => builder.AddOpenApiOperationTransformer((operation, context, _) =>
        {
            ProblemResponses.Add(operation, context, [409, 410]);
            return Task.CompletedTask;
        });
}
