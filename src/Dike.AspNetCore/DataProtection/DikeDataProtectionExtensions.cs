using Dike.AspNetCore.DataProtection;
using Dike.Hosting;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.Infrastructure;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Keeps the keys of ASP.NET Core's Data Protection in Dike.</summary>
public static class DikeDataProtectionExtensions
{
    /// <summary>
    /// Stores the key ring in the cluster, so that every host of the app accepts the cookies and tokens of the others. A node in this host
    /// declares the ring <c>dike.dataprotection</c>. For a host that has only a client, call <c>AddDataProtectionKeys</c> on the nodes.
    /// Hosts share a key ring if they have the same application name: that of their assembly, or the one from <c>SetApplicationName</c>.
    /// </summary>
    /// <param name="builder">The result of <c>AddDataProtection</c>.</param>
    /// <returns>The builder.</returns>
    public static IDataProtectionBuilder PersistKeysToDike(this IDataProtectionBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        IServiceCollection services = builder.Services;
        services.TryAddSingleton<DataProtectionRegistration>();
        services.TryAddSingleton<KeyRepository>();
        services.Replace(ServiceDescriptor.Singleton<IApplicationDiscriminator, NameDiscriminator>());
        services.AddOptions<KeyManagementOptions>().Configure<IServiceProvider>(static (options, provider) =>
        {
            if (KeyRepository.Of(provider) is { } repository)
            {
                options.XmlRepository = repository;
            }
        });
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, KeylessRequest.Startup>());
        if (services.LastOrDefault(one => one.ServiceType == typeof(IDataProtectionProvider) && !one.IsKeyedService) is
            { ImplementationFactory: { } create } own)
        {
            services[services.IndexOf(own)] =
                ServiceDescriptor.Singleton<IDataProtectionProvider>(provider => new GuardedProtector((IDataProtectionProvider)create(provider)));
        }

        KeyLoader.AddTo(services);
        return builder;
    }

    /// <summary>The framework's default is the content root, which differs between the folders of two hosts or two builds.</summary>
    private sealed class NameDiscriminator(IHostEnvironment environment) : IApplicationDiscriminator
    {
        public string Discriminator => environment.ApplicationName;
    }
}
