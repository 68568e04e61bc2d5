using Dike.Erasure;

namespace Dike;

/// <summary>Administration of erased data.</summary>
public static class DikeErasureAdmin
{
    /// <summary>
    /// Returns once no node's files hold what <see cref="CommandContext.Erase()"/> has removed before this call. Every node rewrites its files,
    /// and deletes the damaged ones that it has set aside. Commands continue meanwhile. It is safe to call again.
    /// </summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="maxWait">When it gives up waiting. Default: one hour.</param>
    /// <param name="progress">Told what it waits for: each reason once, and at most one a second.</param>
    /// <param name="cancellationToken">Stops the purge.</param>
    /// <returns>A task that succeeds only if the purge is complete.</returns>
    /// <exception cref="DikeUnavailableException">A node is down, or the time is over. The message names the node or partition.</exception>
    /// <exception cref="DikeConfigurationException">An operator must act first, as the message says.</exception>
    public static Task PurgeAsync(
        this IDikeAdmin admin, TimeSpan? maxWait = null, IProgress<string>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(admin);
        TimeSpan limit = maxWait ?? TimeSpan.FromHours(1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero, nameof(maxWait));
        return new PurgeRun(admin, limit, progress, cancellationToken).RunAsync();
    }
}
