using Dike;
using Dike.AspNetCore.Api;
using Dike.AspNetCore.Errors;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Turns Dike's exceptions into HTTP responses.</summary>
public static class DikeProblemDetailsExtensions
{
    /// <summary>
    /// Answers a request that throws one of Dike's exceptions with problem details: a fitting status, the command's outcome, and
    /// <c>Retry-After</c> where a retry is safe. Also calls <c>AddProblemDetails</c>. Call it before <c>AddExceptionHandler</c>,
    /// because handlers run in the order in which they were added.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="configure">Sets the statuses of rejections.</param>
    /// <returns>The services.</returns>
    public static IServiceCollection AddDikeProblemDetails(this IServiceCollection services, Action<DikeProblemDetailsOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddProblemDetails();
        services.AddOptions<DikeProblemDetailsOptions>()
            .Configure(options => configure?.Invoke(options))
            .Validate(
                options => options.RejectionStatusCodes.Values.All(status => status is >= 400 and <= 599),
                "DikeProblemDetailsOptions.RejectionStatusCodes has a status that is not an error. Use 400 to 599.");
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IExceptionHandler, DikeExceptionHandler>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IDeveloperPageExceptionFilter, DikeExceptionHandler>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, DikeExceptionHandler>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, ApiStartup>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<MatcherPolicy, StreamEndpoints>());
        services.TryAddSingleton<DikeExceptionHandler>();

        // The order is left alone, because an earlier handler may answer some of Dike's exceptions on purpose.
        ServiceDescriptor first = services.First(service => service.ServiceType == typeof(IExceptionHandler) && !service.IsKeyedService);
        services.Configure<DikeProblemDetailsOptions>(
            options => options.HasEarlierHandler = first.ImplementationType != typeof(DikeExceptionHandler));
        return services;
    }
}
