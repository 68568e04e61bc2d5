namespace Dike.Client;

/// <summary>
/// The rings that a node has named on one connection. A call names its group by number alone, and a cluster restored from a backup may
/// give that number to another ring. A running node never does, so a route is safe on a connection that has confirmed it.
/// </summary>
internal sealed class LinkRoutes
{
    private readonly Dictionary<string, RingRoute> _rings = new(StringComparer.Ordinal);

    /// <summary>The correlation of the unanswered request for the node's table, or null.</summary>
    public long? Request { get; set; }

    /// <summary>Tables received on the connection.</summary>
    public long Tables { get; private set; }

    /// <summary>Whether the node had caught up with the directory when it sent its last table.</summary>
    public bool IsComplete { get; private set; }

    public void Accept(RoutingTable table)
    {
        Tables++;
        IsComplete = table.Version > RoutingTable.Empty.Version;
        foreach (RingRoute ring in table.Rings)
        {
            _rings[ring.Name] = ring;
        }
    }

    public bool Confirms(RingRoute ring) =>
        _rings.TryGetValue(ring.Name, out RingRoute? named) && (ring.HasLayoutOf(named) || named.WasSplitFrom(ring));

    /// <summary>Whether the node has last named the ring as it was before a split.</summary>
    public bool LagsBehindSplit(RingRoute ring) => _rings.TryGetValue(ring.Name, out RingRoute? named) && ring.WasSplitFrom(named);
}
