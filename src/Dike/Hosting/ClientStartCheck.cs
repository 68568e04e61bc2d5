using Dike.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dike.Hosting;

/// <summary>Creates the clients, so that a wrong setting fails the host's start and not its first request. Connects to nothing.</summary>
internal sealed class ClientStartCheck(IServiceProvider services, IEnumerable<ClientRegistration> clients) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        // A build machine need not know the cluster's addresses.
        if (BuildTimeHost.IsCurrent)
        {
            return Task.CompletedTask;
        }

        foreach (ClientRegistration client in clients)
        {
            _ = client.Name is null ? services.GetService<IDikeClient>() : services.GetKeyedService<IDikeClient>(client.Name);
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
