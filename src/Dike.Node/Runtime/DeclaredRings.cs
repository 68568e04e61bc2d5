using System.Collections.Immutable;
using Dike.Client;
using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Shards;

namespace Dike.Node.Runtime;

/// <summary>
/// Creates the rings that a node's options declare. Every node tries; the directory creates each ring once. A ring waits while a connected node
/// lacks its machine, so a rolling deploy creates it at its end, and an abandoned one leaves nothing behind. While the cluster waits for a
/// restore, the rings without a partition count are left to that.
/// </summary>
internal sealed class DeclaredRings(StateMachineCollection machines, Func<RoutingTable> routes, Func<bool> waitsForRestore)
{
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ObstaclePause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly ImmutableArray<RingDeclaration> _rings = RingDeclaration.AllOf(machines);
    private volatile bool _wereAllSeen;
    private volatile NodeBuilds? _builds;
    private volatile bool _hasAwaitedDeploy;

    /// <summary>Why a declared ring is not created until an operator acts, or null.</summary>
    public string? Obstacle { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Whether a missing ring waits for a deploy, or for its creation after one. False if that needs an operator.</summary>
    public bool IsPostponed(string name)
    {
        if (_rings.Any(AwaitsDeploy))
        {
            _hasAwaitedDeploy = true;
        }

        return _hasAwaitedDeploy && !_wereAllSeen && Obstacle is null && _rings.Any(ring => ring.Name == name);
    }

    /// <summary>The table without regard to what is declared.</summary>
    public RoutingTable Existing() => routes();

    /// <summary>The table for clients. It is marked incomplete while a declared ring is about to be created, which makes calls wait.</summary>
    public RoutingTable Routes()
    {
        RoutingTable table = routes();
        NoteSeen(table);
        return _wereAllSeen || Obstacle is not null || _rings.All(ring => ring.FindIn(table) is not null || IsHeldBack(ring))
            ? table
            : table with { Version = RoutingTable.Empty.Version };
    }

    /// <summary>Runs until every declared ring exists.</summary>
    /// <exception cref="DikeConfigurationException">A declaration contradicts the cluster.</exception>
    public async Task CreateAsync(NodeParts parts, ClusterMembership cluster, CancellationToken cancellationToken)
    {
        _builds = parts.Builds;
        string node = parts.Files.Identity.Name;
        DikeClient client = OwnClients.Create(parts.Options, parts.Addresses.Find(node), () => cluster.ClusterId, maxInFlight: 1);
        await using (client.ConfigureAwait(false))
        {
            for (List<RingDeclaration> left = [.. _rings]; left.Count > 0;)
            {
                // A ring that waits for a deploy must not hold up the others.
                if (left.Find(one => one.FindIn(routes()) is not null || (parts.Builds.IsSettled && !IsHeldBack(one))) is not { } ring)
                {
                    await Task.Delay(PollPause, parts.Options.Platform.Time, cancellationToken).ConfigureAwait(false);
                    continue;
                }

                left.Remove(ring);
                if (parts.IsAlone && ring.Replicas > 1)
                {
                    NodeLog.RingNotReplicated(parts.Logger, node, ring.Name, ring.Replicas.Value);
                }

                await CreateAsync(ring, client, parts, cancellationToken).ConfigureAwait(false);
                Obstacle = null;
                NoteSeen(routes());
            }
        }
    }

    /// <summary>A cluster that grows from one node creates a ring with as many replicas as it can.</summary>
    private static RingDeclaration Adapt(RingDeclaration ring, NodeParts parts) => parts.Files.Membership!.Members.Length == 1 || parts.IsAlone
        ? ring with { Replicas = Math.Min(ring.Replicas ?? RingDeclaration.DefaultReplicas, parts.Maps.Current?.Layout.ReplicasOf(0) ?? 1) }
        : ring;

    /// <summary>Nodes differ during a rollout, so a setting does not resize a ring, except to grow one that began on a single node.</summary>
    private static void WarnOfOtherCount(RingDeclaration declared, RingRoute existing, NodeParts parts)
    {
        LayoutRing? known = parts.Maps.Current?.Layout.FindRing(declared.Name);
        int replicas = known?.Replicas ?? existing.Partitions.Max(partition => partition.Members.Length);
        bool growsByItself = parts.Files.Membership!.Members.Length == 1 && known?.IsResized != true;
        if (declared.Replicas < replicas || (declared.Replicas > replicas && !growsByItself))
        {
            DeclarationLog.ReplicasIgnored(parts.Logger, parts.Files.Identity.Name, declared.Name, replicas, declared.Replicas.Value);
        }
    }

    /// <summary>A ring that goes missing later was deleted.</summary>
    private void NoteSeen(RoutingTable table)
    {
        if (!_wereAllSeen && _rings.All(ring => ring.FindIn(table) is not null))
        {
            _wereAllSeen = true;
        }
    }

    private bool AwaitsDeploy(RingDeclaration ring) => _builds?.Lacking(ring.Name).Length > 0;

    private bool IsHeldBack(RingDeclaration ring) => AwaitsDeploy(ring) || (ring.IsUnsized && waitsForRestore());

    private async Task CreateAsync(RingDeclaration declared, DikeClient client, NodeParts parts, CancellationToken cancellationToken)
    {
        string? reported = null;
        while (true)
        {
            RoutingTable table = routes();
            RingDeclaration ring = Adapt(declared, parts);
            RingRoute? existing = ring.FindIn(table);
            if (existing is not null && ring.IsMetBy(existing))
            {
                WarnOfOtherCount(declared, existing, parts);
                return;
            }

            if (table.Version == RoutingTable.Empty.Version || (existing is null && AwaitsDeploy(ring)))
            {
                await Task.Delay(PollPause, parts.Options.Platform.Time, cancellationToken).ConfigureAwait(false);
                continue;
            }

            int partitions = ring.Partitions ?? existing?.Partitions.Length ?? ring.FirstPartitions;
            int replicas = ring.Replicas ?? RingDeclaration.DefaultReplicas;
            try
            {
                var request = new CreateRingRequest(ring.Name, ring.Name, partitions, replicas) { Timeout = RequestTimeout };
                await client.CallAsync(request, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (CommandRejectedException error)
                when ((error.RejectionCode, existing) is ("bad-ring", _) or ("ring-exists", not null) && ring == Adapt(declared, parts))
            {
                throw Refusal.Configuration(
                    $"Dike:StateMachines:{ring.Name} does not fit the cluster. {error.RejectionMessage} Correct or remove Partitions and Replicas. "
                    + "To get more partitions, run 'dike rings split' first.");
            }
            catch (CommandRejectedException error) when (error.RejectionCode == LostRings.Code)
            {
                Obstacle = error.RejectionMessage;
                await Task.Delay(ObstaclePause, parts.Options.Platform.Time, cancellationToken).ConfigureAwait(false);
            }
            catch (DikeException error)
            {
                // During a rolling upgrade the directory's leader may not know the machine yet.
                if (error is CommandRejectedException { RejectionCode: not "ring-exists", RejectionMessage: { } reason } && reason != reported)
                {
                    reported = reason;
                    NodeLog.RingPostponed(parts.Logger, parts.Files.Identity.Name, ring.Name, reason);
                }
            }

            await Task.Delay(RetryPause, parts.Options.Platform.Time, cancellationToken).ConfigureAwait(false);
        }
    }
}
