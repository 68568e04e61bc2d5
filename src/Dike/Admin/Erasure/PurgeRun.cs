using System.Collections.Immutable;
using System.Text;
using Dike.Client;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Erasure;

/// <summary>Drives one purge: first the replicated state of every group, and then the files of every node.</summary>
internal sealed class PurgeRun(IDikeAdmin admin, TimeSpan maxWait, IProgress<string>? progress, CancellationToken cancellationToken)
{
    private const string Incomplete = "The purge is not complete.";
    private const int NodePollMs = 50;
    private const int GroupPollMs = 500;

    /// <summary>A node that has just started counts as down for a moment.</summary>
    private const int DownPolls = 6;

    private readonly ToolChannel _tools = ToolChannel.Of(admin);
    private readonly PurgeProgress _progress = new(progress);
    private long _start;
    private bool _hasSweptClaims;

    public async Task RunAsync()
    {
        _start = _tools.Time.GetTimestamp();
        ClusterStatus before = await SettledAsync(0).ConfigureAwait(false);
        while (true)
        {
            long? version = await TryRoundAsync(before).ConfigureAwait(false);
            if (version is null)
            {
                await PauseAsync("", "A ring or a node has changed, so the purge starts again.", GroupPollMs).ConfigureAwait(false);
            }

            // A replica that moves can bring an old snapshot to a node that is done.
            ClusterStatus after = await SettledAsync(version ?? before.Version).ConfigureAwait(false);
            if (version is not null && PlacementOf(before).SequenceEqual(PlacementOf(after)))
            {
                return;
            }

            before = after;
        }
    }

    private static bool IsSplitting(ClusterStatus status) => status.Split is { Phase: not (DikeSplitPhase.Done or DikeSplitPhase.Cancelled) };

    private static IEnumerable<(int, long)> PlacementOf(ClusterStatus status) =>
        status.Partitions.Select(one => (one.Group, one.Configuration)).Concat(status.Nodes.Select(node => (node.Id, -1L)));

    private static IEnumerable<(ulong Ring, ulong Deletion)> DeletionsIn(CallResult probe) =>
        Payloads.Decode(probe.Value, static (ref reader) => reader.List(static (ref item) => (item.UInt64(), item.UInt64())));

    private static DikeUnavailableException Unavailable(string reason, Exception? inner = null) =>
        new($"{Incomplete} {reason}", CommandId.None, Outcome.Unknown, inner);

    /// <returns>The newest version of the cluster map that a node had at its end, or null if the status has become outdated.</returns>
    private async Task<long?> TryRoundAsync(ClusterStatus status)
    {
        try
        {
            if (!_hasSweptClaims && status.Partitions.Any(one => one.Ring == UniqueContract.Name))
            {
                await ReleaseUniqueValuesAsync().ConfigureAwait(false);
                _hasSweptClaims = true;
            }

            // Without barriers, a node only says whether it is able to purge, and which rings were deleted.
            CallResult[] probes = await PurgeNodesAsync(status, [], hasSharedFiles: false).ConfigureAwait(false);
            ImmutableArray<(int, long)> barriers = await PurgeGroupsAsync(status, probes.SelectMany(DeletionsIn)).ConfigureAwait(false);

            // No node rewrites its shared files while a peer could still send it old records.
            await PurgeNodesAsync(status, barriers, hasSharedFiles: false).ConfigureAwait(false);
            CallResult[] ends = await PurgeNodesAsync(status, barriers, hasSharedFiles: true).ConfigureAwait(false);
            return ends.Max(end => end.Slot);
        }
        catch (DikeUnavailableException)
        {
            if (_tools.Time.GetElapsedTime(_start) > maxWait || !await IsOutdatedAsync(status).ConfigureAwait(false))
            {
                throw;
            }

            return null;
        }
    }

    /// <summary>Whether a change of the cluster may explain a failed round. Even a cancelled split makes the calls of its ring wait.</summary>
    private async Task<bool> IsOutdatedAsync(ClusterStatus status)
    {
        try
        {
            ClusterStatus now = await admin.Cluster.GetStatusAsync(cancellationToken).ConfigureAwait(false);
            return now.Split != status.Split || !PlacementOf(now).SequenceEqual(PlacementOf(status));
        }
        catch (DikeException)
        {
            // The round's own error names the node or partition.
            return false;
        }
    }

    /// <summary>A claim has its key and the hash of its value, and may outlast the key.</summary>
    private async Task ReleaseUniqueValuesAsync()
    {
        try
        {
            await UniqueSweep.RunAsync(new UniqueCalls(_tools.Shell, _tools.Settings.Timeout, cancellationToken)).ConfigureAwait(false);
        }
        catch (DikeAccessDeniedException)
        {
            progress?.Report($"The access rule keeps this caller from '{UniqueContract.Name}', so claims of erased keys may stay for a day.");
        }
        catch (DikeException error)
        {
            throw Unavailable($"In ring '{UniqueContract.Name}': {error.Message}", error);
        }
    }

    private async Task<ClusterStatus> SettledAsync(long version)
    {
        for (int polls = 0; ; polls++)
        {
            ClusterStatus status = await admin.Cluster.GetStatusAsync(cancellationToken).ConfigureAwait(false);
            string down = string.Concat(status.Nodes.Where(node => !node.IsUp).Select(node => $"Node '{node.Name}' is down. "));
            if (down.Length > 0 && polls >= DownPolls)
            {
                throw Unavailable($"{down}Start it, or remove it and destroy its disk. Then purge again.");
            }

            if (down.Length == 0 && status.Version >= version && !status.Partitions.Any(one => one.IsMoving) && !IsSplitting(status))
            {
                return status;
            }

            string change = IsSplitting(status) ? $"Ring '{status.Split!.Ring}' is being split." : "Replicas are moving between nodes.";
            await PauseAsync("", down.Length > 0 ? down.TrimEnd() : change, GroupPollMs).ConfigureAwait(false);
        }
    }

    /// <returns>For each group, a slot from which its state holds nothing of the erased keys.</returns>
    private async Task<ImmutableArray<(int, long)>> PurgeGroupsAsync(ClusterStatus status, IEnumerable<(ulong Ring, ulong Deletion)> deleted)
    {
        RoutingTable routes = await admin.GetCompleteRoutesAsync(ring: null, cancellationToken).ConfigureAwait(false);
        Dictionary<string, RingRoute> rings = routes.Rings.ToDictionary(ring => ring.Name);
        int[] all = [.. Enumerable.Range(0, status.Partitions.Length)];
        var none = new PurgeOrder(PurgeAction.Mark, 0, 0, []);

        // An acknowledged transaction may have yet to erase its key in a participant.
        PurgeOrder[] started = await StepAllAsync(_ => none).ConfigureAwait(false);
        PurgeOrder[] settled = await StepAllAsync(at => started[at] with { Action = PurgeAction.Sweep }).ConfigureAwait(false);
        PurgeOrder[] listed = await _tools.ForEachAsync(all, ListAsync).ConfigureAwait(false);

        // The children of a split have the same notes.
        ulong[] notes = [.. listed.SelectMany(one => one.Tags).Distinct()];

        // A deleted ring has taken its notes along, so all its keys count as erased. Only once, because a new ring may have its name.
        (ulong Ring, ulong Deletion)[] unswept = [.. deleted.ExceptBy(notes, one => one.Deletion)];

        // Twice, because a message can leave its sender after its receiver was swept.
        ulong[][] chunks = [.. notes.Concat(unswept.Select(one => one.Ring)).Chunk(PurgeOrder.MaxTags)];
        foreach (ulong[] tags in chunks.Concat(chunks))
        {
            await StepAllAsync(at => listed[at] with { Action = PurgeAction.Sweep, Tags = [.. tags] }).ConfigureAwait(false);
        }

        ImmutableArray<ulong> swept = [.. unswept.Select(one => one.Deletion).Take(PurgeOrder.MaxTags)];
        PurgeOrder[] released =
            await StepAllAsync(at => settled[at] with { Action = PurgeAction.Release, Tags = at == 0 ? swept : [] }).ConfigureAwait(false);

        // The directory holds no keys.
        return [(0, 0), .. all.Select(at => (status.Partitions[at].Group, released[at].Slot))];

        Task<PurgeOrder[]> StepAllAsync(Func<int, PurgeOrder> order) =>
            _tools.ForEachAsync(all, at => StepAsync(status.Partitions[at], rings, order(at)));

        async Task<PurgeOrder> ListAsync(int at)
        {
            List<ulong> tags = [];
            while (true)
            {
                PurgeOrder next = settled[at] with { Action = PurgeAction.List, Tags = [.. tags.TakeLast(1)] };
                PurgeOrder page = await StepAsync(status.Partitions[at], rings, next).ConfigureAwait(false);
                tags.AddRange(page.Tags);
                if (page.Tags.Length < PurgeOrder.MaxTags)
                {
                    return page with { Tags = [.. tags] };
                }
            }
        }
    }

    private async Task<PurgeOrder> StepAsync(PartitionPlacement at, Dictionary<string, RingRoute> rings, PurgeOrder order)
    {
        string subject = $"In {new RingPartition(at.Ring, at.Partition)}:";
        if (!rings.TryGetValue(at.Ring, out RingRoute? ring) || ring.Partitions[0].Group != at.Group - at.Partition)
        {
            throw Unavailable($"Ring '{at.Ring}' is being created, split or deleted. Purge again.");
        }

        byte[] arguments = [(byte)SystemCommandKind.Purge, .. Payloads.Encode(order.Write).Span];
        var request = new KeyedRequest(at.Ring, ring.Machine, OutboxOrder.Command, Consistency.Linearizable, "purge", arguments, null)
        {
            Aim = new Aim(null, at.Partition, null) { Ring = ring },
            Timeout = _tools.Settings.Timeout,
            TakesRefusals = true,
        };
        while (true)
        {
            CallResult answer = await CallAsync(request, subject).ConfigureAwait(false);
            if (answer.Status == CallStatus.Done)
            {
                return Payloads.Decode(answer.Value, PurgeOrder.Read);
            }

            await PauseAsync($"{subject} ", answer.Message, GroupPollMs).ConfigureAwait(false);
        }
    }

    /// <returns>Each node's last answer, whose slot is the version of its cluster map.</returns>
    private Task<CallResult[]> PurgeNodesAsync(ClusterStatus status, ImmutableArray<(int, long)> barriers, bool hasSharedFiles)
    {
        var order = new ClusterOrder(ClusterAction.Purge) { Slot = unchecked((long)_tools.NewId()), Barriers = barriers, IsForced = hasSharedFiles };
        return _tools.ForEachAsync(status.Nodes, async node =>
        {
            string subject = $"On node '{node.Name}':";
            var request = new ClusterRequest(order with { Node = node.Name }) { Timeout = _tools.Settings.Timeout };
            long knownVersion = status.Version;
            while (true)
            {
                CallResult answer = await CallAsync(request, subject).ConfigureAwait(false);
                if (barriers.IsEmpty || answer.Value.IsEmpty)
                {
                    return answer;
                }

                // A new partition has no barrier and never gets one, so the node would wait for good.
                if (answer.Slot > knownVersion)
                {
                    knownVersion = await RequireSameGroupsAsync(status).ConfigureAwait(false);
                }

                await PauseAsync($"{subject} ", Encoding.UTF8.GetString(answer.Value.Span), NodePollMs).ConfigureAwait(false);
            }
        });
    }

    /// <returns>The version of the cluster map that still has the groups of the status.</returns>
    private async Task<long> RequireSameGroupsAsync(ClusterStatus status)
    {
        ClusterStatus now = await admin.Cluster.GetStatusAsync(cancellationToken).ConfigureAwait(false);
        if (!now.Partitions.Select(one => one.Group).SequenceEqual(status.Partitions.Select(one => one.Group)))
        {
            throw Unavailable("A ring was created, split or deleted. Purge again.");
        }

        return now.Version;
    }

    private async Task<CallResult> CallAsync(CallRequest request, string subject)
    {
        CallResult answer;
        try
        {
            answer = await _tools.CallAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (DikeException error) when (error is not (DikeAccessDeniedException or DikeConfigurationException))
        {
            throw Unavailable($"{subject} {error.Message}", error);
        }

        return answer.Code != PurgeOrder.RefusedCode
            ? answer
            : throw new DikeConfigurationException($"{Incomplete} {subject} {answer.Message}", CommandId.None, Outcome.Unknown);
    }

    private async Task PauseAsync(string subject, string reason, int milliseconds)
    {
        TimeSpan elapsed = _tools.Time.GetElapsedTime(_start);
        if (elapsed > maxWait)
        {
            throw Unavailable($"Its time is over. {subject}{reason}");
        }

        _progress.Report(subject, reason, elapsed);
        await Task.Delay(TimeSpan.FromMilliseconds(milliseconds), _tools.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
