namespace Dike.Node.Network;

/// <summary>Keeps one <see cref="PeerDialer"/> for each seed and each address that the cluster has named. Safe from any thread.</summary>
internal sealed class PeerDialers(LocalNode local, MemberAddresses addresses, Func<string, PeerDialer> make) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly SortedDictionary<string, PeerDialer> _dialers = new(StringComparer.Ordinal);
    private readonly List<Task> _running = [];
    private bool _isEnded;

    private IEnumerable<string> Wanted => local.Seeds.Union(addresses.Candidates(local.Identity.Name));

    /// <summary>Starts the dialers that are missing.</summary>
    public void Refresh()
    {
        lock (_gate)
        {
            _running.RemoveAll(task => task.IsCompletedSuccessfully);
            foreach (string address in Wanted.Where(address => !_isEnded && !_dialers.ContainsKey(address)))
            {
                PeerDialer dialer = _dialers[address] = make(address);
                _running.Add(local.Platform.RunPinnedAsync(() => dialer.RunAsync(() => Keeps(address), _stop.Token)));
            }
        }
    }

    /// <summary>Cuts the connections, as a crash would.</summary>
    public void Abort(string reason)
    {
        List<PeerDialer> dialers;
        lock (_gate)
        {
            _isEnded = true;
            dialers = [.. _dialers.Values];
        }

        dialers.ForEach(dialer => dialer.Abort(reason));
    }

    public async ValueTask DisposeAsync()
    {
        Task all;
        lock (_gate)
        {
            _isEnded = true;
            all = Task.WhenAll(_running);
        }

        await _stop.CancelAsync().ConfigureAwait(false);
        await all.ConfigureAwait(false);
        _stop.Dispose();
    }

    private bool Keeps(string address)
    {
        lock (_gate)
        {
            return !_isEnded && (Wanted.Contains(address) || !_dialers.Remove(address));
        }
    }
}
