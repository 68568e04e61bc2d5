namespace Dike.Hosting;

/// <summary>A client that a service provider owns. A provider that is disposed synchronously needs <see cref="IDisposable"/>.</summary>
internal sealed class OwnedClient(DikeClientOptions options) : IDikeClient, IAsyncDisposable, IDisposable
{
    private readonly DikeClient _client = DikeClient.Create([], options);

    public IDikeAdmin Admin => _client.Admin;

    public TClient Get<TClient>(ClientContract<TClient> contract, string key, DikeCallOptions? options = null)
        where TClient : class => _client.Get(contract, key, options);

    public Task TransactAsync(Action<IDikeTransaction> build, DikeCallOptions? options = null, CancellationToken cancellationToken = default) =>
        _client.TransactAsync(build, options, cancellationToken);

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
}
