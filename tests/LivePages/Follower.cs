using Dike;

namespace LivePages;

/// <summary>Watches in the background, and calls once more after the web server has stopped.</summary>
internal sealed class Follower(IDikeClient client) : BackgroundService
{
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (!cancellationToken.IsCancellationRequested)
        {
            await client.Counter("stops").AddAsync(cancellationToken);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken) =>
        await client.Counter("stops").WatchReadAsync(stoppingToken).CountAsync(stoppingToken);
}
