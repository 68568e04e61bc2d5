using Dike.Wire;

namespace Dike.Client;

/// <summary>Administration over the client's connections. Each request goes through <see cref="ClientCore"/> like a query: it may be repeated freely.</summary>
internal sealed class AdminClient(ClientShell shell, TimeProvider time, TimeSpan? timeout = null) : IDikeAdmin
{
    private static readonly TimeSpan LeaderPollPause = TimeSpan.FromMilliseconds(50);

    public ToolChannel Tools => new(shell, time, timeout);

    public IDikeClusterAdmin Cluster => LazyInitializer.EnsureInitialized(ref field, () => new ClusterAdminClient(shell, time, this));

    public TimeSpan Timeout => timeout ?? shell.Settings.Timeout;

    /// <summary>Shares the connections, but gives its requests another deadline.</summary>
    public AdminClient WithTimeout(TimeSpan value) => new(shell, time, value);

    public async Task<RoutingTable> CreateRingAsync(
        string machine, int partitions, int replicas, string? name = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(machine);
        if (partitions is < 1 or > FrameLimits.MaxPartitions)
        {
            throw new ArgumentOutOfRangeException(nameof(partitions), partitions, $"A ring has 1 to {FrameLimits.MaxPartitions} partitions.");
        }

        if (replicas is not (1 or 3 or 5))
        {
            throw new ArgumentOutOfRangeException(nameof(replicas), replicas, "A partition has 1, 3 or 5 replicas.");
        }

        string ring = name ?? machine;
        CheckName(machine, nameof(machine));
        CheckName(ring, nameof(name));
        var request = new CreateRingRequest(ring, machine, partitions, replicas) { Timeout = Timeout };
        await shell.CallAsync(request, cancellationToken).ConfigureAwait(false);
        try
        {
            return await WaitForLeadersAsync(ring, cancellationToken).ConfigureAwait(false);
        }
        catch (DikeException error) when (error.Outcome != Outcome.Applied)
        {
            // That outcome is of reading the routing table. The ring exists.
            throw Fail.RingUnseen(ring, error);
        }
        catch (DikeCanceledException)
        {
            throw new DikeCanceledException(CommandId.None, Outcome.Applied, cancellationToken);
        }
    }

    public async Task<RoutingTable> GetRoutingTableAsync(CancellationToken cancellationToken = default)
    {
        Frame answer = await shell.CallAsync(new RoutesRequest { Timeout = Timeout }, cancellationToken).ConfigureAwait(false);
        return ((Routes)answer).Table;
    }

    public async Task<IReadOnlyList<NodeStatus>> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        RoutingTable table = await GetRoutingTableAsync(cancellationToken).ConfigureAwait(false);
        return await Task.WhenAll(table.Nodes.Select(node => StatusOfAsync(node, cancellationToken))).ConfigureAwait(false);
    }

    public async Task<IReadOnlyList<ReplicaCheck>> CompareReplicasAsync(string ring, int partition, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(ring);
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        var request = new CompareRequest(ring, partition) { Timeout = Timeout };
        return ((ReplicasCompared)await shell.CallAsync(request, cancellationToken).ConfigureAwait(false)).Checks;
    }

    public Task<string> DescribeSlotAsync(int group, long slot, CancellationToken cancellationToken = default) => OrderAsync(group, slot, SlotAction.Describe, cancellationToken);

    public Task SkipAsync(int group, long slot, CancellationToken cancellationToken = default) => OrderAsync(group, slot, SlotAction.Skip, cancellationToken);

    public Task<string> RetryAsync(int group, long slot, CancellationToken cancellationToken = default) => OrderAsync(group, slot, SlotAction.Retry, cancellationToken);

    public Task<string> AssessLossAsync(int group, CancellationToken cancellationToken = default) => OrderAsync(group, 0, SlotAction.Assess, cancellationToken);

    public Task<string> GoOnAsync(int group, long last, CancellationToken cancellationToken = default) => OrderAsync(group, last, SlotAction.GoOn, cancellationToken);

    private async Task<NodeStatus> StatusOfAsync(NodeRoute node, CancellationToken cancellationToken)
    {
        var status = new NodeStatus(node.Name, node.Address);
        List<GroupStatus> groups = [];
        try
        {
            while (true)
            {
                var request = new StatusRequest(node.Name, groups.Count == 0 ? 0 : groups[^1].Group + 1) { Timeout = Timeout };
                var page = (StatusPage)await shell.CallAsync(request, cancellationToken).ConfigureAwait(false);
                if (page.Groups is [var first, ..] && first.Group < request.FirstGroup)
                {
                    // Asking on would never end.
                    return status with { Error = $"Asked for the groups from {request.FirstGroup} on, it has answered with group {first.Group}." };
                }

                groups.AddRange(page.Groups);
                if (!page.HasMore)
                {
                    NodeNotices notices = page.Notices;
                    status = status with { Findings = notices.Findings, Warnings = notices.Warnings, Outboxes = notices.Outboxes };
                    status = status with { Consumers = notices.Consumers, Backup = notices.Backup };
                    return status with { Boot = page.Boot, Shortage = page.Shortage, FeatureLevel = page.FeatureLevel, Groups = [.. groups] };
                }
            }
        }
        catch (DikeException error) when (error is not DikeAccessDeniedException)
        {
            return status with { Error = error.Message };
        }
    }

    private async Task<string> OrderAsync(int group, long slot, SlotAction action, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(group);
        ArgumentOutOfRangeException.ThrowIfLessThan(slot, action >= SlotAction.Assess ? 0 : 1);
        var request = new SlotRequest(group, slot, action) { Timeout = Timeout };
        return ((SlotOrdered)await shell.CallAsync(request, cancellationToken).ConfigureAwait(false)).Message;
    }

    internal static void CheckName(string name, string parameter)
    {
        if (System.Text.Encoding.UTF8.GetByteCount(name) > FrameLimits.MaxNameBytes || FrameLimits.InvalidName(name, "name") is not null)
        {
            throw new ArgumentException($"A name has 1 to {FrameLimits.MaxNameBytes} bytes of UTF-8 and no control characters.", parameter);
        }
    }

    // The ring exists once the directory says so; its groups elect their leaders after that.
    private async Task<RoutingTable> WaitForLeadersAsync(string ring, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        while (true)
        {
            RoutingTable table = await GetRoutingTableAsync(cancellationToken).ConfigureAwait(false);
            RingRoute? route = table.Rings.FirstOrDefault(candidate => candidate.Name == ring);
            if (route is not null && route.Partitions.All(partition => partition.Leader is not null))
            {
                return table;
            }

            if (time.GetElapsedTime(start) > Timeout)
            {
                throw Fail.NoLeaders(ring, route, Timeout);
            }

            await Task.Delay(LeaderPollPause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
