namespace Dike.Node.Identity;

/// <summary>The node at each place, which is its bit in heartbeats. A vacant place has an empty name. Owned by the shard.</summary>
internal sealed class NodePlaces(ClusterMembership membership)
{
    private string[] _names = [.. membership.Members.Select(member => member.Node)];

    /// <summary>The number of places, vacant ones included. It never shrinks.</summary>
    public int Count => _names.Length;

    public IEnumerable<string> Names => _names.Where(name => name.Length > 0);

    public string this[int place] => _names[place];

    public int IndexOf(string name) => Array.IndexOf(_names, name);

    public void Follow(NodeTable table)
    {
        _names = [.. Enumerable.Repeat("", Math.Max(Count, table.Entries.Max(entry => entry.Place) + 1))];
        foreach (NodeEntry entry in table.Entries)
        {
            _names[entry.Place] = entry.Name;
        }
    }
}
