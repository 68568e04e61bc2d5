using Dike.Client;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>The client that carries a <see cref="GroupCaller"/>'s calls over the node's transport.</summary>
internal sealed class GroupClient(DikeNodeOptions options, string address, Guid clusterId) : IAsyncDisposable
{
    public const int MaxInFlight = 65_536;

    private readonly DikeClient _client = OwnClients.Create(options, address, () => clusterId, MaxInFlight);

    public ClientShell Shell => _client.Shell;

    public void Begin(KeyedRequest request, Action<Frame?, Exception?> end) => _ = CallAsync(request, end);

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    private async Task CallAsync(KeyedRequest request, Action<Frame?, Exception?> end)
    {
        Frame answer;
        try
        {
            answer = await _client.CallAsync(request).ConfigureAwait(false);
        }
        catch (Exception error) when (error is DikeException or DikeCanceledException or ArgumentException or ObjectDisposedException)
        {
            end(null, error);
            return;
        }

        end(answer, null);
    }
}
