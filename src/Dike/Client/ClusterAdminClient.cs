using System.Runtime.CompilerServices;
using System.Text.Json;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Sends <see cref="ClusterOrder"/> frames over the client's connections.</summary>
internal sealed class ClusterAdminClient(ClientShell shell, TimeProvider time, AdminClient admin) : IDikeClusterAdmin
{
    private static readonly TimeSpan StatusPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SnapshotPause = TimeSpan.FromMilliseconds(10);

    private readonly Lock _gate = new();
    private long _ordered;

    public async Task<ClusterStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        CallResult answer = await SendAsync(new(ClusterAction.Status), cancellationToken).ConfigureAwait(false);
        return JsonSerializer.Deserialize(answer.Value.Span, ClusterJson.Default.ClusterStatus)!;
    }

    public async Task<ClusterStatus> WaitAsync(
        Func<ClusterStatus, bool>? until = null, IProgress<ClusterStatus>? progress = null, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            ClusterStatus status = await GetStatusAsync(cancellationToken).ConfigureAwait(false);
            if (status.Version >= Volatile.Read(ref _ordered))
            {
                progress?.Report(status);
                if (until?.Invoke(status) ?? status.IsBalanced)
                {
                    return status;
                }
            }

            await Task.Delay(StatusPause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public Task DrainNodeAsync(string node, CancellationToken cancellationToken = default) =>
        OrderAsync(new(ClusterAction.Drain) { Node = Name(node) }, cancellationToken);

    public Task ActivateNodeAsync(string node, CancellationToken cancellationToken = default) =>
        OrderAsync(new(ClusterAction.Activate) { Node = Name(node) }, cancellationToken);

    public Task RemoveNodeAsync(string node, bool force = false, CancellationToken cancellationToken = default) =>
        OrderAsync(new(ClusterAction.Remove) { Node = Name(node), IsForced = force }, cancellationToken);

    public Task SetReplicasAsync(string ring, int replicas, CancellationToken cancellationToken = default) =>
        OrderAsync(new(ClusterAction.SetReplicas) { Ring = Name(ring), Number = replicas }, cancellationToken);

    public Task DeleteRingAsync(string ring, bool force = false, CancellationToken cancellationToken = default) =>
        OrderAsync(new(ClusterAction.DeleteRing) { Ring = Name(ring), IsForced = force }, cancellationToken);

    public async Task SplitRingAsync(
        string ring, int partitions, IProgress<DikeRingSplit>? progress = null, CancellationToken cancellationToken = default)
    {
        await OrderSplitAsync(ring, partitions, cancellationToken).ConfigureAwait(false);
        ClusterStatus end = await WaitAsync(status => SplitOutcome.HasEnded(status, ring, partitions, progress), null, cancellationToken)
            .ConfigureAwait(false);
        SplitOutcome.RequireDone(end, ring, partitions);
    }

    /// <summary>Ends when the order is committed.</summary>
    public Task OrderSplitAsync(string ring, int partitions, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(partitions);
        return OrderAsync(new(ClusterAction.Split) { Ring = Name(ring), Number = partitions }, cancellationToken);
    }

    public async Task SeparateRingAsync(string ring, IProgress<DikeRingSplit>? progress = null, CancellationToken cancellationToken = default)
    {
        await OrderSeparationAsync(ring, cancellationToken).ConfigureAwait(false);
        ClusterStatus end = await WaitAsync(status => SplitOutcome.HasEnded(status, ring, partitions: 1, progress), null, cancellationToken)
            .ConfigureAwait(false);
        if (SplitOutcome.FindFailureToSeparate(end, ring) is { } failure)
        {
            throw SplitOutcome.Refuse(SplitOutcome.CancelledCode, failure);
        }
    }

    /// <summary>Ends when the order is committed.</summary>
    public Task OrderSeparationAsync(string ring, CancellationToken cancellationToken) =>
        OrderAsync(new(ClusterAction.Separate) { Ring = Name(ring) }, cancellationToken);

    public async Task<TimeSpan> EstimateSplitPauseAsync(string ring, int partitions, CancellationToken cancellationToken = default)
    {
        ClusterStatus status = await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        PartitionPlacement[] parents = [.. status.Partitions.Where(one => one.Ring == Name(ring))];
        if (parents.Length == 0)
        {
            throw SplitOutcome.Refuse("unknown-ring", $"There is no ring '{ring}'. See 'dike rings list'.");
        }

        if (SplitRules.FindBadCount(ring, parents.Length, partitions) is { } wrong)
        {
            throw SplitOutcome.Refuse("bad-count", wrong);
        }

        (string Node, int Group)[] replicas =
        [
            .. from parent in parents
               from node in status.Nodes
               where node.IsUp && parent.Members.Contains(node.Name)
               select (node.Name, parent.Group),
        ];
        ReplicaPosition?[] sizes = await admin.Tools.ForEachAsync(replicas, one => InspectAsync(one.Node, one.Group, cancellationToken))
            .ConfigureAwait(false);
        if (partitions > parents.Length && sizes.Any(size => size is { HasOneState: true }))
        {
            throw SplitOutcome.Refuse(SplitOutcome.CancelledCode, $"Ring '{ring}' cannot be split. {SplitRules.HasNoKeys}");
        }

        return SplitPause.Estimate(sizes.OfType<ReplicaPosition>(), partitions / parents.Length);
    }

    public Task CancelSplitAsync(string ring, CancellationToken cancellationToken = default) =>
        OrderAsync(new(ClusterAction.CancelSplit) { Ring = Name(ring) }, cancellationToken);

    public Task MoveReplicaAsync(string ring, int partition, string source, string target, CancellationToken cancellationToken = default) =>
        OrderAsync(new(ClusterAction.Move) { Ring = Name(ring), Number = partition, Node = Name(source), To = Name(target) }, cancellationToken);

    public Task TransferLeadershipAsync(string ring, int partition, string node, CancellationToken cancellationToken = default) =>
        OrderAsync(new(ClusterAction.Transfer) { Ring = Name(ring), Number = partition, Node = Name(node) }, cancellationToken);

    public Task ReseedAsync(string ring, int partition, string node, CancellationToken cancellationToken = default) =>
        OrderAsync(new(ClusterAction.Reseed) { Ring = Name(ring), Number = partition, Node = Name(node) }, cancellationToken);

    public async Task<PartitionRecovery> AssessRecoveryAsync(string ring, int partition, CancellationToken cancellationToken = default)
    {
        ClusterStatus status = await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        PartitionPlacement placement = status.Partitions.FirstOrDefault(one => one.Ring == ring && one.Partition == partition)
            ?? throw RecoveryChoice.Refuse(
                "unknown-partition",
                Name(ring) == status.Directory.Ring
                    ? "The directory orders recoveries, so it cannot be recovered alone. See 'dike recover'."
                    : $"There is no partition {partition} of a ring '{ring}'. See 'dike routes'.");
        ReplicaPosition?[] replicas = await Task.WhenAll(
            status.Nodes.Where(node => node.IsUp).Select(node => InspectAsync(node.Name, placement.Group, cancellationToken))).ConfigureAwait(false);
        return RecoveryChoice.Make(placement, replicas.OfType<ReplicaPosition>());
    }

    public Task RecoverPartitionAsync(PartitionRecovery recovery, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(recovery);
        var order = new ClusterOrder(ClusterAction.Recover)
        {
            Ring = Name(recovery.Ring),
            Number = recovery.Partition,
            Node = Name(recovery.Node),
            Slot = recovery.Configuration,
        };
        return OrderAsync(order, cancellationToken);
    }

    /// <returns>Null if the node has no replica of the group.</returns>
    public async Task<ReplicaPosition?> InspectAsync(string node, int group, CancellationToken cancellationToken)
    {
        CallResult answer = await SendAsync(new(ClusterAction.Inspect) { Node = node, Number = group }, cancellationToken).ConfigureAwait(false);
        return answer.Value.IsEmpty ? null : JsonSerializer.Deserialize(answer.Value.Span, ClusterJson.Default.ReplicaPosition);
    }

    public Task PauseRebalancingAsync(CancellationToken cancellationToken = default) =>
        OrderAsync(new(ClusterAction.Pause), cancellationToken);

    public Task ResumeRebalancingAsync(CancellationToken cancellationToken = default) =>
        OrderAsync(new(ClusterAction.Resume), cancellationToken);

    public async Task<int> SnapshotAsync(string? ring = null, IProgress<int>? progress = null, CancellationToken cancellationToken = default)
    {
        if (ring is not null)
        {
            await RingsAsync(ring, cancellationToken).ConfigureAwait(false);
        }

        int done = 0;
        foreach (NodeStatus node in await admin.GetStatusAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (GroupStatus group in node.Groups.Where(one => one is { Group: > 0, Role: <= GroupRole.Leader, Problem: null }))
            {
                if (group.Ring == (ring ?? group.Ring) && group.Deploy == DeployState.None)
                {
                    var order = new ClusterOrder(ClusterAction.Snapshot) { Node = node.Name, Number = group.Group, Slot = group.Applied };
                    while ((await SendAsync(order, cancellationToken).ConfigureAwait(false)).Slot < group.Applied)
                    {
                        await Task.Delay(SnapshotPause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    }

                    done++;
                    progress?.Report(done);
                }
            }
        }

        return done;
    }

    public async Task<IReadOnlyList<PartitionCheck>> CheckAsync(
        string? ring = null, IProgress<int>? progress = null, CancellationToken cancellationToken = default)
    {
        List<PartitionCheck> checks = [];
        RingRoute[] rings = await RingsAsync(ring, cancellationToken).ConfigureAwait(false);
        var comparisons = await LogComparisons.OfAsync(admin, rings, cancellationToken).ConfigureAwait(false);
        foreach (RingRoute route in rings)
        {
            // Several at once, because each waits for a while if a member is down.
            foreach (int[] batch in Enumerable.Range(0, route.Partitions.Length).Chunk(8))
            {
                IEnumerable<Task<PartitionCheck>> running = batch.Select(one => CheckAsync(route, one, comparisons, cancellationToken));
                checks.AddRange(await Task.WhenAll(running).ConfigureAwait(false));
                progress?.Report(checks.Count);
            }
        }

        var explainer = new CheckExplainer(admin, cancellationToken);
        foreach ((int index, RingRoute route) in rings.SelectMany(route => route.Partitions, (route, _) => route).Index())
        {
            checks[index] = await explainer.ExplainAsync(route, checks[index]).ConfigureAwait(false);
        }

        return checks;
    }

    private static string Name(string name, [CallerArgumentExpression(nameof(name))] string parameter = "")
    {
        ArgumentNullException.ThrowIfNull(name, parameter);
        AdminClient.CheckName(name, parameter);
        return name;
    }

    private async Task<PartitionCheck> CheckAsync(RingRoute ring, int partition, LogComparisons comparisons, CancellationToken cancellationToken)
    {
        IReadOnlyList<ReplicaCheck> rows = await comparisons.CompareAsync(ring, partition).ConfigureAwait(false);
        return new PartitionCheck
        {
            Ring = ring.Name,
            Partition = partition,
            Replicas = [.. rows],
            IndexProblems = await new IndexCheck(shell, ring, partition, admin.Timeout).RunAsync(rows, cancellationToken).ConfigureAwait(false),
        };
    }

    private async Task<RingRoute[]> RingsAsync(string? name, CancellationToken cancellationToken)
    {
        if (name is null)
        {
            return [.. (await admin.GetCompleteRoutesAsync(ring: null, cancellationToken).ConfigureAwait(false)).Rings];
        }

        var lookup = new RingRequest(name, name) { Timeout = admin.Timeout };
        return [lookup.RingIn(await shell.CallAsync(lookup, cancellationToken).ConfigureAwait(false))];
    }

    private async Task OrderAsync(ClusterOrder order, CancellationToken cancellationToken)
    {
        CallResult answer = await SendAsync(order, cancellationToken).ConfigureAwait(false);
        lock (_gate)
        {
            _ordered = Math.Max(_ordered, answer.Slot);
        }
    }

    private async Task<CallResult> SendAsync(ClusterOrder order, CancellationToken cancellationToken) => order.Invalid() is { } reason
        ? throw new ArgumentException($"The order '{order}' is invalid: {reason}.")
        : (CallResult)await shell.CallAsync(new ClusterRequest(order) { Timeout = admin.Timeout }, cancellationToken).ConfigureAwait(false);
}

/// <summary>An order for the directory's leader; or, for a snapshot, for the node that it names.</summary>
internal sealed record ClusterRequest(ClusterOrder Order) : CallRequest
{
    public override FrameKind AnswerKind => FrameKind.CallResult;

    public bool ChangesState => Order.Action != ClusterAction.Status && !Order.IsForReplica;

    public ClusterOrder FrameOf(PendingCall call, long correlation, int timeoutMs) => Order with
    {
        Correlation = correlation,
        TimeoutMs = timeoutMs,
        IsRepeat = Order.Action == ClusterAction.Status ? call.Attempts > 0 : call.MayBeApplied,
    };
}
