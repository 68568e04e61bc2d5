using Dike.Node.Groups.Versions;
using Dike.Node.Liveness;
using Dike.Wire;

namespace Dike.Node.Directory;

/// <summary>
/// Says whether this node may send or propose what needs a feature level. The shard writes it; any thread may read it.
/// It can lag behind the log, so code that applies entries must not ask it: the directory's commands use <c>context.Version</c>.
/// </summary>
/// <param name="maxLevel">The configured limit, or null.</param>
internal sealed class FeatureGate(int? maxLevel = null)
{
    private volatile int _reached = FeatureLevels.Initial;
    private volatile bool _isKnown;
    private volatile (string Node, int? Level)[] _offers = [];

    // The level that this node offers while it waits after an upgrade; 0 otherwise.
    private volatile int _waitLevel;
    private DateTimeOffset _waitEnd;

    /// <summary>The level at which this node proposes.</summary>
    public int Active => Math.Max(_reached, FeatureLevels.Floor);

    /// <summary>
    /// The level that the cluster is known to have logged. It is below the floor after a start, and on the data of an old release.
    /// Peers are told only this one, because release 0.6 takes a peer's word for it.
    /// </summary>
    public int Reached => _reached;

    /// <inheritdoc cref="DikeNodeOptions.LoggedLevel"/>
    public int? LoggedLevel { get; init; }

    public EarlierPeers Earlier { get; } = new();

    /// <summary>
    /// Whether this node must leave the lead to peers of release 0.6. It would log the floor, which they would pass on to a node that is held.
    /// </summary>
    public bool AwaitsFloor => _reached < FeatureLevels.Floor && Earlier.AnyAdmitted;

    /// <summary>Whether the cluster's data is known to be from below a level. A node that has just joined has to ask its peers first.</summary>
    public bool IsBelow(int level) => (_reached < level && _isKnown) || LoggedLevel < level;

    public FeatureLevelStatus Status => _reached < FeatureLevels.Floor && Earlier.LowestHeld is var (node, level)
        ? new(level, FeatureLevels.Newest, $"Node '{node}' holds it there. Set its Dike:Cluster:MaxFeatureLevel to {FeatureLevels.Floor}.")
        : new(Active, FeatureLevels.Newest, Refuse(FeatureLevels.Newest));

    /// <summary>What the directory's leader may raise the level to. An absent node counts as the floor, below which none is let in.</summary>
    public MemberVersions Support =>
        new(FeatureLevels.Initial, _offers.Min(offer => offer.Level ?? FeatureLevels.Floor)) { RaisesWhenIdle = true };

    /// <summary>Why a feature that needs <paramref name="level"/> cannot be used, naming the nodes that hold it back; null if it can.</summary>
    public string? Refuse(int level) => level <= Active ? null : PendingReason(level);

    /// <summary>Whether every node allows a level that is not active yet, so that the directory raises it within moments.</summary>
    /// <param name="level">The level.</param>
    /// <param name="expectsAbsent">Whether the nodes that are not connected are about to come.</param>
    public bool IsAboutToReach(int level, bool expectsAbsent)
    {
        (string Node, int? Level)[] offers = _offers;
        if (Active >= level || offers.Length == 0)
        {
            return false;
        }

        foreach ((_, int? offered) in offers)
        {
            if (offered < level || (offered is null && !expectsAbsent))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The report for this node's heartbeats, which offers no level above the configured limit, and no new one while it waits.</summary>
    public BuildReport Limit(BuildReport build)
    {
        MachineBuild directory = build.Find(DirectoryMachine.WireName)!.Value;
        int limit = Math.Min(maxLevel ?? int.MaxValue, _waitLevel > 0 ? _waitLevel : int.MaxValue);
        return limit < directory.Version ? new(build.Machines.Replace(directory, directory with { Version = limit })) : build;
    }

    /// <summary>Keeps the cluster at its level until a time, so that the previous release can return. Call it before the shard starts.</summary>
    public void WaitUntil(DateTimeOffset end)
    {
        _waitEnd = end;
        _waitLevel = Active;
    }

    /// <summary>Ends the wait when it is over, and follows the active level until then.</summary>
    /// <returns>Whether <see cref="Limit"/> gives another report now.</returns>
    public bool FollowWait(long utcTicks)
    {
        int before = _waitLevel;
        if (before > 0)
        {
            _waitLevel = utcTicks < _waitEnd.UtcTicks ? Active : 0;
        }

        return _waitLevel != before;
    }

    /// <summary>Takes the builds of all nodes of the cluster; null for a node that is not connected.</summary>
    public void SetBuilds(IEnumerable<(string Node, BuildReport? Build)> builds) =>
        _offers = [.. builds.Select(one => (one.Node, one.Build?.Find(DirectoryMachine.WireName)?.Version))];

    /// <summary>Takes the applied version of the directory, which starts again from 0 when a replica is rebuilt.</summary>
    public void Applied(int version)
    {
        AtLeast(version);
        if (version > 0)
        {
            _isKnown = true;
        }
    }

    /// <summary>Takes a level that the cluster has reached at some time.</summary>
    public void AtLeast(int version)
    {
        // Maps report their level from other threads, and must not undo a higher one.
        for (int seen = _reached; seen < version; seen = _reached)
        {
            Interlocked.CompareExchange(ref _reached, version, seen);
            if (version >= FeatureLevels.Floor)
            {
                Earlier.FloorLogged();
            }
        }
    }

    private string PendingReason(int level)
    {
        if (_waitLevel > 0)
        {
            return FormattableString.Invariant($"Feature level {level} is not active: this node keeps the way back to the previous Dike ")
                + FormattableString.Invariant($"until {_waitEnd:u}. To end that now, set Dike:Cluster:MaxFeatureLevel to {level} on every node.");
        }

        IEnumerable<string> reasons = _offers
            .Where(offer => offer.Level is null || offer.Level < level)
            .Select(offer => offer.Level is null
                ? $"node '{offer.Node}' is not connected"
                : $"node '{offer.Node}' allows only level {offer.Level} (upgrade it, or raise its Dike:Cluster:MaxFeatureLevel)")
            .DefaultIfEmpty("this node's replica of the directory has not applied it yet");
        return $"Feature level {level} is not active: {string.Join("; ", reasons)}.";
    }
}
