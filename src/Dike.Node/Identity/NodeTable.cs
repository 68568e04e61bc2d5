using System.Collections.Immutable;

namespace Dike.Node.Identity;

/// <summary>The nodes that the directory names. Once a node has this table, it alone decides which peers are let in.</summary>
internal sealed record NodeTable(ImmutableArray<NodeEntry> Entries, ImmutableSortedSet<ulong> Retired)
{
    public NodeEntry? Find(string name) => Entries.FirstOrDefault(entry => entry.Name == name);

    public bool Has(int place, ulong incarnation) => Entries.Any(entry => entry.Place == place && entry.Incarnation == incarnation);
}

internal sealed record NodeEntry(string Name, ulong Incarnation, int Place);
