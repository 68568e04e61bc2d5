using Dike.Node.Diagnostics;
using Dike.Node.Network;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>What is wrong with a node as a whole, and what to do, for its status, health checks and log. Safe from any thread.</summary>
internal sealed class NodeDiagnosis(NodeParts parts)
{
    /// <summary>Longer than nodes need to find each other after a change of address.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly long _start = parts.Options.Platform.Time.GetTimestamp();

    /// <summary>Why the node is outside its cluster until an operator acts, or null. That other nodes are down is no such reason.</summary>
    public string? Exclusion => Local.HasPeer || parts.IsAlone ? null : Stranded ?? Refusals().FirstOrDefault();

    private LocalNode Local => parts.Local;

    private string? Stranded => parts.Addresses.TrustsMap || (!HasNoSeeds && parts.Options.Platform.Time.GetElapsedTime(_start) < Patience)
        ? null
        : "Its address has changed, and its seeds lead to no quorum of its cluster. If it has moved, list running members in Dike:Cluster:Seeds. "
            + "If it runs on a copy of a data directory, stop it, and use 'dike backup create' and 'dike backup restore'.";

    private bool HasNoSeeds => Local.Seeds.All(seed => seed == parts.Addresses.Find(Local.Identity.Name));

    /// <summary>A node that has just started has yet to learn the level, so it says nothing at first.</summary>
    private string? Following => Local.Features.AwaitsFloor && parts.Options.Platform.Time.GetElapsedTime(_start) >= Patience
        ? $"It leads no partition, because its peers of release 0.6 have not reached feature level {FeatureLevels.Floor}. "
            + "Let all nodes connect and allow that level, or upgrade those peers too."
        : null;

    private string[] HeldPeers => Local.Features.Earlier.Refusals(Local.NodeNames);

    public NodeNotices Read()
    {
        string?[] findings = [Exclusion, parts.Rings.Obstacle, MissingRings()];
        string?[] warnings = [parts.Options.Certificates?.ExpiryWarning, parts.Backups?.Warning, .. Refusals(), .. PostponedRings()];
        warnings = [.. warnings, .. HeldPeers, Following, SecurityCheck.OpenPortWarning(parts.Options)];
        return new NodeNotices([.. findings.OfType<string>()], [.. warnings.Except(findings).OfType<string>()]) { Backup = parts.Backups?.Status };
    }

    /// <summary>Logs each state that no other event reports, when it begins.</summary>
    public async Task WatchAsync(CancellationToken cancellationToken)
    {
        string?[] before = [];
        while (true)
        {
            string[] postponed = [.. PostponedRings()];
            string?[] now = [Stranded, parts.Rings.Obstacle, .. HeldPeers, Following, .. postponed];
            foreach (string notice in now.Except(before).OfType<string>())
            {
                // Every rollout that adds a machine postpones its ring.
                if (postponed.Contains(notice))
                {
                    ClusterLog.AwaitsRollout(parts.Logger, Local.Identity.Name, notice);
                }
                else
                {
                    ClusterLog.NeedsOperator(parts.Logger, Local.Identity.Name, notice);
                }
            }

            before = now;
            await Task.Delay(TimeSpan.FromSeconds(1), parts.Options.Platform.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private IEnumerable<string> Refusals() =>
        Local.RefusedLinks.Select(link => $"It cannot link to {link.Key}: {link.Value.TrimEnd('.')}.").Order(StringComparer.Ordinal);

    /// <summary>No finding, because a rolling deploy waits for health after each node.</summary>
    private IEnumerable<string> PostponedRings() =>
        from ring in RingDeclaration.AllOf(parts.Options.StateMachines)
        let lacking = parts.Builds.Lacking(ring.Name)
        where lacking.Length > 0 && ring.FindIn(parts.Routes()) is null
        select $"It creates the ring '{ring.Name}' once every node has that machine. Deploy the build to {string.Join(", ", lacking)}.";

    private string? MissingRings()
    {
        RoutingTable routes = parts.Routes();
        string[] missing = [.. RingDeclaration.AllOf(parts.Options.StateMachines).Where(one => one.FindIn(routes) is null).Select(one => one.Name)];
        if (routes.Version != RoutingTable.Empty.Version || missing.Length == 0)
        {
            return null;
        }

        return parts.Rings.Existing().Version == RoutingTable.Empty.Version
            ? "It does not know the cluster's rings yet. It is loading its data, or waits for a quorum of the directory."
            : $"It declares rings that do not exist yet: {string.Join(", ", missing)}. "
                + "They are created once the directory has a quorum, and every connected node has their machines.";
    }
}
