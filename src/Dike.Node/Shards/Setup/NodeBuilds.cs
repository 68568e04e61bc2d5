using Dike.Node.Liveness;

namespace Dike.Node.Shards;

/// <summary>Which machines the connected nodes can run. The shard updates it; any thread may read it.</summary>
internal sealed class NodeBuilds
{
    /// <summary>How long a start waits to hear from every node. One that stays silent is down.</summary>
    private const int PatienceTicks = 30;

    private volatile (string Node, BuildReport? Build)[] _builds = [];
    private volatile bool _isSettled;
    private int _ticks;

    /// <summary>False while a running node may not have connected yet.</summary>
    public bool IsSettled => _isSettled;

    /// <summary>The connected nodes whose build lacks a machine. Drained nodes do not count, because they get no replicas.</summary>
    public string[] Lacking(string machine) =>
        [.. _builds.Where(one => one.Build is { } build && build.Find(machine) is null).Select(one => one.Node)];

    public bool HasBoth(string machine, string other) =>
        _builds.Any(one => one.Build?.Find(machine) is not null && one.Build.Find(other) is not null);

    public void Update((string Node, BuildReport? Build)[] builds, bool isTick)
    {
        _builds = builds;
        _isSettled = _isSettled || _builds.All(one => one.Build is not null) || (isTick && ++_ticks >= PatienceTicks);
    }
}
