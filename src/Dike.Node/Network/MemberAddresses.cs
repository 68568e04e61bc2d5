using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Settings;

namespace Dike.Node.Network;

/// <summary>
/// Where the members listen. The best source wins: where a node has answered, what it has announced, what the directory says. So addresses can
/// change without a quorum. Safe from any thread.
/// </summary>
internal sealed class MemberAddresses(MapStore maps, ImmutableArray<string> seeds, ClusterMembership? founders)
{
    private readonly Lock _gate = new();
    private readonly string[] _foreign = Foreign(maps.Current?.Layout.Nodes ?? [], seeds, founders);
    private readonly Dictionary<string, string> _answered = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _announced = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _dialed = new(StringComparer.Ordinal);

    /// <summary>Told when a node announces itself, which it does when it has lost its link or restarted.</summary>
    public Action? OnAnnounced { get; set; }

    /// <summary>Whether another host could connect to this address.</summary>
    public static bool IsUsable(string address) => AddressSetting.ParseRemote(address) is { Canonical.Host: not ("0.0.0.0" or "::") };

    /// <summary>The address of a node, or an empty text while unknown.</summary>
    public string Find(string node)
    {
        lock (_gate)
        {
            string saved = maps.Current?.Layout.FindNode(node)?.Address ?? "";
            return _answered.GetValueOrDefault(node) ?? _announced.GetValueOrDefault(node) ?? (_foreign.Contains(saved) ? "" : saved);
        }
    }

    /// <summary>Every address at which another node of the map may be.</summary>
    public string[] Candidates(string self)
    {
        lock (_gate)
        {
            LayoutNode[] others = [.. (maps.Current?.Layout.Nodes ?? []).Where(node => node.Name != self)];
            IEnumerable<string> announced = others.Select(node => _announced.GetValueOrDefault(node.Name, ""));
            return [.. others.Select(node => node.Address).Except(_foreign).Union(announced).Where(IsUsable)];
        }
    }

    /// <summary>Whether some dialer holds each other node of the map, so that the others have nothing to find.</summary>
    public bool AreAllDialed(string self)
    {
        lock (_gate)
        {
            return maps.Current?.Layout.Nodes.All(node => node.Name == self || _dialed.ContainsKey(node.Name)) == true;
        }
    }

    public void Set(string node, string address)
    {
        lock (_gate)
        {
            _answered[node] = address;
        }
    }

    public void Announce(string node, string address)
    {
        lock (_gate)
        {
            _announced[node] = address;
        }

        OnAnnounced?.Invoke();
    }

    /// <summary>Reserves a node for one address's dialer: two links to one node would replace each other for ever.</summary>
    /// <returns>The address that holds it already, or null.</returns>
    public string? Claim(string node, string address)
    {
        lock (_gate)
        {
            return _dialed.TryAdd(node, address) || _dialed[node] == address ? null : _dialed[node];
        }
    }

    public void Release(string address)
    {
        lock (_gate)
        {
            _dialed.Where(pair => pair.Value == address).ToList().ForEach(pair => _dialed.Remove(pair.Key));
        }
    }

    /// <summary>
    /// Founders whose seeds are all new may be copies, started beside the cluster that they were taken from. Dialing the saved addresses
    /// would get that cluster's nodes fenced.
    /// </summary>
    private static string[] Foreign(ImmutableArray<LayoutNode> nodes, ImmutableArray<string> seeds, ClusterMembership? founders) =>
        seeds.Length == nodes.Length && nodes.All(node => founders?.IndexOf(node.Name) >= 0 && !seeds.Contains(node.Address))
            ? [.. nodes.Select(node => node.Address)]
            : [];
}
