using Dike.Client;

namespace Dike.Node.Hosting;

/// <summary>The <see cref="IDikeClient"/> of the host's services: there before the node is, so that other services may take it in their constructors.</summary>
internal sealed class HostedClient(HostedNode hosted) : IDikeClient, IOwnNodeClient
{
    /// <inheritdoc/>
    public TimeSpan LongestRetention => hosted.Options.Limits.IdempotencyRetention;

    /// <inheritdoc/>
    public IDikeAdmin Admin => ClientFor(null).Admin;

    /// <inheritdoc/>
    public TClient Get<TClient>(ClientContract<TClient> contract, string key, DikeCallOptions? options = null)
        where TClient : class => ClientFor(options).Get(contract, key, options);

    /// <inheritdoc/>
    public Task TransactAsync(Action<IDikeTransaction> build, DikeCallOptions? options = null, CancellationToken cancellationToken = default) =>
        ClientFor(options).TransactAsync(build, options, cancellationToken);

    private IDikeClient ClientFor(DikeCallOptions? options) => hosted.Client ?? throw new DikeUnavailableException(
        "The host has stopped, and its Dike node with it. This call was not sent.",
        options?.CommandId ?? CommandId.None,
        options is null or { CommandId: null, IdempotencyKey: null } ? Outcome.NotApplied : Outcome.Unknown)
    {
        IsTransient = false,
    };
}
