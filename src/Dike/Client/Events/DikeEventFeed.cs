using System.ComponentModel;
using Dike.Client;

namespace Dike;

/// <summary>What generated accessors of event feeds call. A fake client returns its own feed from <see cref="IDikeClient.Get"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DikeEventFeed
{
    /// <summary>The feed of one key. Sends nothing.</summary>
    /// <typeparam name="TClient">The machine's generated interface.</typeparam>
    /// <param name="dike">The client.</param>
    /// <param name="contract">The generated contract.</param>
    /// <param name="key">The key.</param>
    /// <param name="options">The ring, and the timeout of the first read.</param>
    /// <returns>The feed.</returns>
    public static IDikeEventFeed<TClient> Of<TClient>(IDikeClient dike, ClientContract<TClient> contract, string key, DikeCallOptions? options)
        where TClient : class => Open(dike, contract, key ?? throw new ArgumentNullException(nameof(key)), options);

    /// <summary>The feed of all keys of a ring. Sends nothing.</summary>
    /// <inheritdoc cref="Of"/>
    public static IDikeEventFeed<TClient> OfRing<TClient>(IDikeClient dike, ClientContract<TClient> contract, DikeCallOptions? options)
        where TClient : class => Open(dike, contract, null, options);

    private static IDikeEventFeed<TClient> Open<TClient>(IDikeClient dike, ClientContract<TClient> contract, string? key, DikeCallOptions? options)
        where TClient : class
    {
        ArgumentNullException.ThrowIfNull(dike);
        ArgumentNullException.ThrowIfNull(contract);
        return dike.Get(new ClientContract<IDikeEventFeed<TClient>>(contract.Machine, Create), key ?? "*", options);

        IDikeEventFeed<TClient> Create(ICallChannel channel) => channel is KeyChannel own
            ? new EventFeed<TClient>(own, contract, key is not null)
            : throw new NotSupportedException($"{channel.GetType()} has no events. Return a fake IDikeEventFeed from Get.");
    }
}
