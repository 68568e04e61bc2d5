using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Liveness;
using Dike.Node.Replicated;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>Sums up a node's replicas for health checks and status. The shard updates it; any thread may read its properties.</summary>
internal sealed class ReplicaHealth(ShardSetup setup, GroupTable groups, GroupOpener opener, NodeControl control, MemoryGuard memory)
{
    private const int LookTicks = 5;

    /// <summary>In election timeouts. By then the handler's caller has given up, and a busy host has had its chance.</summary>
    private const int HungAfter = 5;

    private const long UnfinishedShownMs = 24 * 60 * 60 * 1_000;

    private long _nowMs;
    private int _untilLook;
    private volatile DeployState _deploy;

    /// <summary>Null while every replica works.</summary>
    public Outage? Outage { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>
    /// What this start of the node still lacks before another node may stop. Once null it stays so: a readiness probe that failed with the
    /// quorum would take every node out of service at once.
    /// </summary>
    public string? Lag { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = "It is loading its data.";

    /// <summary>The worst stage among the replicas that wait for a deploy. It is at least as new as a <see cref="Lag"/> read before it.</summary>
    public DeployState Deploy => _deploy;

    /// <summary>What the replicas hold to remember erased keys. That grows for 30 days by design, so the soak leaves it out.</summary>
    public long ErasedKeyBytes { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public IdempotencyWatch Idempotency { get; } = new(setup, groups);

    public OutboxWatch Outboxes { get; } = new(setup, groups);

    public GrowthMonitor Growth { get; } = new(setup, groups, control);

    public void MarkChanged() => _untilLook = 0;

    public void EndTurn(bool isTick, long nowMs)
    {
        _nowMs = nowMs;
        _untilLook -= isTick ? 1 : 0;
        if (_untilLook <= 0)
        {
            _untilLook = LookTicks;
            Outage = FindHang() ?? FindOutage() ?? (FindSnapshotFailure() is { } failure ? new Outage(IsTotal: false, failure) : null);
            _deploy = FindDeploy();
            ErasedKeyBytes = groups.Rings.Sum(static host => host.ErasedKeyBytes);
            Lag = Lag is null ? null : Lags().FirstOrDefault();
        }
    }

    public NodeNotices AddTo(NodeNotices own) => new([.. own.Findings, .. Findings()], [.. own.Warnings, .. Warnings()])
    {
        Outboxes = [.. Outboxes.Rings.Where(ring => !ring.IsIdle).OrderByDescending(ring => ring.OldestAge)],
        Consumers = [.. Outboxes.Feeds.Consumers],
        Backup = own.Backup,
    };

    /// <summary>What needs an operator although every replica may work.</summary>
    public IEnumerable<string> Findings()
    {
        if (control.Liveness.Core.IsClockOff)
        {
            yield return "Its clock is more than a second off the cluster's, so it declines to lead. Set the clock.";
        }

        string?[] findings = [FindHang()?.Description, FindSnapshotFailure(), memory.Finding, memory.Sessions.Finding, Idempotency.Finding];
        foreach (string finding in findings.OfType<string>())
        {
            yield return finding;
        }

        if (setup.RestoreGate.Finding is { } waiting)
        {
            yield return $"{waiting}.";
        }

        IEnumerable<GroupHost> led = groups.Rings.Where(host => !host.IsHalted && host.Summary is { IsLeader: true, IsClosed: true });
        foreach (string ring in led.Select(host => host.Description.Ring).Distinct())
        {
            yield return $"A partition of '{ring}' serves no calls: {RestoreTable.ClosedReason}.";
        }

        foreach (LayoutRing ring in control.Map?.Layout.Rings.Where(ring => ring.IsDeleting && control.LeaderOf(0) == setup.Identity.Name) ?? [])
        {
            yield return $"Ring '{ring.Name}' is being deleted, and waits for its transactions, effects, consumers and messages to other rings. "
                + "If that lasts, see 'dike transactions', 'dike outbox list' and 'dike consumers list', "
                + "or repeat the order with --force to drop them.";
        }
    }

    private static bool IsOut(GroupHost host) => host.IsHalted || host.Deploy?.Stage == DeployStage.Refused;

    private IEnumerable<string> Warnings() => [.. Unfinished(), .. Outboxes.Warnings, .. Builds(), .. Idempotency.Warnings, .. Growth.Warnings];

    private IEnumerable<string> Unfinished() =>
        groups.All.Where(host => _nowMs - host.Unfinished?.AtMs < UnfinishedShownMs).Select(host => host.Unfinished!.Value.Text);

    private Outage? FindHang()
    {
        foreach (ApplyShard shard in setup.Shards)
        {
            if (shard.IsBlocked && _nowMs - shard.SinceMs > HungAfter * setup.ElectionTimeout.TotalMilliseconds && shard.FindHandler() is { } call)
            {
                return new Outage(IsTotal: true, $"{call.Describe()} does not return, so shard {shard.Index} of this node serves nobody.");
            }
        }

        return null;
    }

    private IEnumerable<string> Builds() =>
        from host in groups.Rings
        where !host.IsHalted
        group host by host.Description.Ring into ring
        let percents = ring.Select(host => host.Summary.IndexPercent)
        where percents.Min() < 100
        select $"It is building the indexes of ring '{ring.Key}', and has done {(int)percents.Average()} %. Look-ups that need them wait."
            + (ring.First().Type is { Disk: null, Headroom: { } headroom } && headroom() <= 0
                ? " The build has filled the heap, and pauses. Raise the heap limit, delete keys, or deploy a build without the new index."
                : "");

    private DeployState FindDeploy() => groups.Rings.Max(host => host.Deploy?.Stage) switch
    {
        DeployStage.Standby => DeployState.Standby,
        DeployStage.Switching => DeployState.Switching,
        DeployStage.Refused => DeployState.Refused,
        _ => DeployState.None,
    };

    private string? FindSnapshotFailure()
    {
        GroupHost[] failing = [.. groups.Rings.Where(host => host is { SnapshotFailure: not null, IsHalted: false })];
        return failing is [{ Description: var group } first, ..]
            ? $"Replicas that cannot take a snapshot: {failing.Length}. "
                + $"Machine {first.Machine}, partition {group.Partition} of ring '{group.Ring}': {first.SnapshotFailure}"
            : null;
    }

    private Outage? FindOutage()
    {
        IEnumerable<int> notOpened = opener.NotOpened.Where(group => !DroppedMachine.IsEmpty(opener.WhyNotOpened(group)));
        int[] halted = [.. groups.Rings.Where(IsOut).Select(host => host.Description.Group.Value).Concat(notOpened)];
        if (halted.Length == 0)
        {
            return null;
        }

        // One broken partition, or a ring that the application has dropped, must not take the whole application out of service.
        HashSet<string> working =
            [.. groups.Rings.Where(host => !IsOut(host) && host.Description.Group != GroupId.Directory).Select(host => host.Description.Ring)];
        HashSet<int> numbers = [.. halted, .. halted.SelectMany(group => control.Map?.RingsOf(group) ?? []).Select(ring => ring.Group)];
        bool isTotal = working.Count == 0 || UsedRings().Any(ring => !working.Contains(ring.Name) && GroupsHere(ring).Any(numbers.Contains));
        string cause = groups.Find(halted[0]) is { } first ? first.HaltedBy?.Message ?? first.Summary.Problem! : opener.WhyNotOpened(halted[0]);
        return new Outage(isTotal, $"Halted replicas: {halted.Length}. Group {halted[0]}: {cause} Run 'dike status'.");
    }

    private IEnumerable<string> Lags()
    {
        if (control.Routes.Version == RoutingTable.Empty.Version)
        {
            yield return "It has not caught up with the directory.";
        }

        // The next node to stop may be the only one that it reaches.
        NodeCore core = control.Liveness.Core;
        uint reached = Enumerable.Range(0, control.Places.Count).Aggregate(0u, (all, place) => all | core.ConnectedOf(place));
        foreach (int place in Enumerable.Range(0, control.Places.Count).Where(place => (reached & (1u << place)) != 0 && !core.IsUp(place)))
        {
            yield return $"It is not connected to node '{control.Places[place]}'.";
        }

        int[] directory = control.Map?.Find(0)?.HasMember(setup.Identity.Name) == false ? [] : [0];
        foreach (int group in UsedRings().SelectMany(RunnableGroupsHere).Concat(directory))
        {
            GroupSummary? replica = groups.Find(group) is { IsHalted: false } host ? host.Summary : null;
            if (replica is not ({ HasQuorum: true } and ({ HasCaughtUp: true } or { Deploy.Stage: DeployStage.Standby })) && !IsLost(group))
            {
                yield return $"Its replica of group {group} has not caught up with a leader. {groups.Find(group)?.Summary.Problem}".TrimEnd();
            }
        }
    }

    /// <summary>Waiting would never end for a group whose majority was removed.</summary>
    private bool IsLost(int group) =>
        control.Map is { } map && map.Find(group) is { Configuration: > 0, Members: var all } && 2 * all.Count(map.Layout.IsCurrent) <= all.Length;

    private IEnumerable<RingRoute> UsedRings() => control.Routes.Rings.Where(ring => setup.Machines.Find(ring.Machine) is not null);

    /// <summary>While a dropped machine comes back node by node, its groups have no leader until most members have it.</summary>
    private IEnumerable<int> RunnableGroupsHere(RingRoute ring)
    {
        string[] lacking = setup.Scaling?.Builds.Lacking(ring.Machine) ?? [];
        return GroupsHere(ring with { Partitions = ring.Partitions.RemoveAll(one => 2 * one.Members.Count(lacking.Contains) >= one.Members.Length) });
    }

    private IEnumerable<int> GroupsHere(RingRoute ring) =>
        ring.Partitions.Where(partition => partition.Members.Contains(setup.Identity.Name)).Select(partition => partition.Group);
}

/// <param name="IsTotal">Whether the node has no working replica of some ring that its build uses, or none at all.</param>
/// <param name="Description">How many have halted or cannot take a snapshot, and the cause for the first.</param>
internal sealed record Outage(bool IsTotal, string Description);
