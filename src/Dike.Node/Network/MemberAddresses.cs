using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Settings;

namespace Dike.Node.Network;

/// <summary>
/// Where the members listen. The best source wins: where a node has answered, what it has announced, what the directory says. So addresses can
/// change without a quorum. Safe from any thread.
/// </summary>
internal sealed class MemberAddresses(MapStore maps, ImmutableArray<string> seeds, string owner)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, string> _answered = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _announced = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _dialed = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _claimed = new(StringComparer.Ordinal);
    private bool _trustsMap = IsVouchedFor(maps.Current?.Layout.Nodes ?? [], seeds, owner);

    /// <summary>
    /// Whether the map's addresses may be used. A node that starts at a new address may be a copy, and they would lead it to the original
    /// cluster. So it uses only its seeds until it meets a node, which may be itself, at the address that the map has for it.
    /// </summary>
    public bool TrustsMap
    {
        get
        {
            lock (_gate)
            {
                return _trustsMap = _trustsMap || maps.Current!.Layout.Nodes.Any(node => _claimed.GetValueOrDefault(node.Name) == node.Address);
            }
        }
    }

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
            return _answered.GetValueOrDefault(node) ?? _announced.GetValueOrDefault(node) ?? (TrustsMap ? saved : "");
        }
    }

    /// <summary>Every address at which another node of the map may be.</summary>
    public string[] Candidates(string self)
    {
        lock (_gate)
        {
            LayoutNode[] others = [.. (maps.Current?.Layout.Nodes ?? []).Where(node => node.Name != self)];
            IEnumerable<string> announced = others.Select(node => _announced.GetValueOrDefault(node.Name, ""));
            return [.. others.Select(node => TrustsMap ? node.Address : "").Union(announced).Where(IsUsable)];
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

        Met(node, address);
    }

    /// <summary>A running node has named its own address.</summary>
    public void Met(string node, string address)
    {
        lock (_gate)
        {
            if (address.Length > 0)
            {
                _claimed[node] = address;
            }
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

    private static bool IsVouchedFor(ImmutableArray<LayoutNode> nodes, ImmutableArray<string> seeds, string self) =>
        nodes.All(node => node.Name == self || node.Address.Length == 0) || nodes.Any(node => node.Name != self && seeds.Contains(node.Address));
}
