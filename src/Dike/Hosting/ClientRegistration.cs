using Dike.Security;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Dike.Hosting;

/// <summary>One client in a host's services.</summary>
/// <param name="Name">Its service key; null for the default client.</param>
internal sealed record ClientRegistration(string? Name)
{
    private string OptionsName => Name ?? Options.DefaultName;

    private string Section => Name is null ? "Dike:Client" : $"Dike:Clients:{Name}";

    private string ConnectionString => $"ConnectionStrings:{Name ?? "Dike"}";

    public IServiceCollection AddTo(IServiceCollection services, Action<DikeClientOptions>? configure)
    {
        services.Configure(OptionsName, configure ?? (static _ => { }));
        if (services.Any(service => !service.IsKeyedService && Equals(service.ImplementationInstance)))
        {
            return services;
        }

        // In front, so that code overrides the settings wherever it was registered.
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<DikeClientOptions>>(
            provider => new ConfigureNamedOptions<DikeClientOptions>(OptionsName, options => Read(provider, options))));
        services.TryAddKeyedSingleton<IDikeClient>(Name, (provider, _) => Create(provider));
        return services.AddSingleton(this).AddHostedService<ClientStartCheck>();
    }

    private void Read(IServiceProvider services, DikeClientOptions options)
    {
        options.LoggerFactory = services.GetService<ILoggerFactory>() ?? options.LoggerFactory;
        if (services.GetService<IConfiguration>() is { } configuration)
        {
            // A named client calls another cluster, whose secret differs.
            IConfigurationSection? secret = Name is null ? configuration.GetSection(SecretFormat.Setting) : null;
            new ClientSettingsReader(options).Read(secret, configuration.GetSection(Section), configuration.GetSection(ConnectionString));
        }
    }

    private OwnedClient Create(IServiceProvider services)
    {
        DikeClientOptions options = services.GetRequiredService<IOptionsMonitor<DikeClientOptions>>().Get(OptionsName);
        try
        {
            return new OwnedClient(options);
        }
        catch (DikeConfigurationException error)
        {
            throw new DikeConfigurationException($"{error.Message} This client reads {Section} and {ConnectionString}.", CommandId.None);
        }
    }
}
