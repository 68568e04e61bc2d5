using Dike.Client;
using Dike.Node.Backups;
using Dike.Node.Diagnostics;
using Dike.Node.Shards;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>Takes a backup when this node's listing of the store says that one is due, and no other node is taking one.</summary>
/// <remarks>
/// Nothing is replicated, and no node is special. So any node stands in for one that is down or cannot write, and a folder that the nodes
/// do not share gets a whole series on each. A double run, as across a network partition, only costs a second file.
/// </remarks>
internal sealed class BackupScheduler(NodeParts parts, BackupCondition condition, RestoreGate gate, Guid clusterId, DikeClient client)
{
    private const int MaxInFlight = 512;
    private const int MaxDoublings = 3;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromHours(1);

    private readonly DikeBackupPlan _plan = parts.Options.Backups;
    private readonly NodePlatform _platform = parts.Options.Platform;
    private readonly string _node = parts.Files.Identity.Name;
    private Task _round = Task.CompletedTask;
    private IBackupStore? _store;

    /// <summary>This node's last upload, unless it was verified and the series pruned.</summary>
    private string? _unfinished;

    private bool HasRings => !gate.IsShut && !parts.Routes().Rings.IsEmpty;

    public static async Task RunAsync(RestoreGate gate, NodeParts parts, Guid clusterId, CancellationToken stopping)
    {
        if (parts.Backups is not { } condition)
        {
            return;
        }

        string address = parts.Addresses.Find(parts.Files.Identity.Name);
        DikeClient client = OwnClients.Create(parts.Options, address, () => clusterId, MaxInFlight, CallTimeout);
        await using (client.ConfigureAwait(false))
        {
            await new BackupScheduler(parts, condition, gate, clusterId, client).LoopAsync(stopping).ConfigureAwait(false);
        }
    }

    private async Task LoopAsync(CancellationToken stopping)
    {
        var poll = new TimeSpan(Math.Min(_plan.Every.Ticks / 10, TimeSpan.TicksPerMinute));
        try
        {
            for (int failures = 0; ;)
            {
                // A round that is stuck in a dead mount holds a thread, so no second one starts.
                bool isGood = _round.IsCompleted && await TryRoundAsync(stopping).ConfigureAwait(false);
                failures = isGood ? 0 : Math.Min(failures + 1, MaxDoublings);
                double jitter = (500 + (_platform.NextRandom() % 501)) / 1000.0;
                await Task.Delay(poll * (1 << failures) * jitter, _platform.Time, stopping).ConfigureAwait(false);
            }
        }
        finally
        {
            await _round.WaitAsync(StopPatience, _platform.Time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _store?.Dispose();
        }
    }

    private async Task<bool> TryRoundAsync(CancellationToken stopping)
    {
        using var stall = new CancellationTokenSource(StallTimeout, _platform.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stall.Token, stopping);
        CancellationToken token = either.Token;
        try
        {
            _round = _platform.RunAsync(() => RoundAsync(() => stall.CancelAfter(StallTimeout), token));
            await _round.WaitAsync(token).ConfigureAwait(false);
            return true;
        }
        catch (Exception error)
        {
            // No failure of a backup or of its store may stop the node.
            stopping.ThrowIfCancellationRequested();
            string reason = stall.IsCancellationRequested ? $"The store made no progress for {StallTimeout.Minutes} minutes." : error.Message;

            // Status output gets pasted into tickets, and the cluster's id, which names its folder, is the secret of HTTP cursors.
            condition.Error = reason.Replace(clusterId.ToString(), "CLUSTER-ID", StringComparison.Ordinal);
            BackupLog.Failed(parts.Logger, _node, _plan.Location, reason);
            return false;
        }
        finally
        {
            condition.IsRunning = false;
        }
    }

    private async Task RoundAsync(Action onProgress, CancellationToken token)
    {
        _store ??= _plan.OpenStore();
        var series = new BackupSeries(_store, clusterId, onProgress, token);
        await ListAsync(series).ConfigureAwait(false);
        token.ThrowIfCancellationRequested();
        if (!HasRings)
        {
            condition.NoteNothingToBackUp();
        }
        else if (condition.IsDue && await TryClaimAsync(token).ConfigureAwait(false))
        {
            // Another node may have finished between the first listing and the claim.
            StoredBackup[] earlier = await ListAsync(series).ConfigureAwait(false);
            if (condition.IsDue)
            {
                await BackUpAsync(series, earlier, onProgress, token).ConfigureAwait(false);
            }
        }

        if (!HasRings || (!condition.IsDue && condition.NewestName != _unfinished))
        {
            condition.Error = null;
        }
    }

    private async Task<StoredBackup[]> ListAsync(BackupSeries series)
    {
        StoredBackup[] listed = await series.ListAsync().ConfigureAwait(false);
        condition.NoteListing(listed.LastOrDefault());
        return listed;
    }

    /// <summary>A node shows its claim before it asks the others, so of two that claim at once, at least one gives way.</summary>
    private async Task<bool> TryClaimAsync(CancellationToken token)
    {
        condition.IsRunning = true;
        await Task.WhenAll(parts.Routes().Nodes.Where(node => node.Name != _node).Select(AskAsync)).ConfigureAwait(false);
        return condition.IsRunning;

        async Task AskAsync(NodeRoute peer)
        {
            try
            {
                var request = new StatusRequest(peer.Name, int.MaxValue) { Timeout = PeerTimeout };
                Frame answer = await ToolChannel.Of(client.Admin).Shell.CallAsync(request, token).ConfigureAwait(false);
                if (answer is StatusPage { Notices.Backup.IsRunning: true })
                {
                    condition.IsRunning = false;
                }
            }
            catch (DikeException)
            {
                // A node that is down must not stop the backups.
            }
        }
    }

    private async Task BackUpAsync(BackupSeries series, StoredBackup[] earlier, Action onProgress, CancellationToken token)
    {
        // First, because leftovers may be what fills the store. A failure is reported last, so that it costs no backup.
        Task cleanup = series.DropUploadsAsync(_platform.Time.GetUtcNow(), _plan.Every > AbandonedAfter ? _plan.Every : AbandonedAfter);
        await cleanup.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A local file first: a retry must seek, and a slow store would make the nodes set state aside.
        string directory = parts.Files.Directory.Location;
        using Stream local = _platform.HasThreads ? BackupFiles.CreateTemporary(directory) : new MemoryStream();
        var options = new BackupOptions { MaxNodeMemoryBytes = _plan.MaxNodeMemoryBytes, Progress = new BlockProgress(OnBlock) };
        BackupInfo info = await DikeBackup.CreateAsync(client, local, options, token).ConfigureAwait(false);
        string name = series.NameAfter(earlier, info);
        _unfinished = name;
        await series.UploadAsync(name, local).ConfigureAwait(false);
        condition.NoteListing(StoredBackup.Parse(name));
        BackupLog.Stored(parts.Logger, _node, name, _plan.Location, info.Bytes);
        try
        {
            await series.PruneAsync(earlier, _platform.Time.GetUtcNow(), _plan.Every, _plan.KeepFor).ConfigureAwait(false);
            await cleanup.ConfigureAwait(false);
            _unfinished = null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"The backup is stored and verified, but old files could not be deleted: {error.Message}", error);
        }

        void OnBlock()
        {
            onProgress();
            if (local is FileStream)
            {
                BackupFiles.RequireSpace(directory, 0);
            }
        }
    }
}
