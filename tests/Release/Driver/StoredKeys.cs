namespace Dike.Release;

/// <summary>The keys that one stage of <see cref="StoredData"/> writes. Those of its transaction lie in three groups.</summary>
internal sealed class StoredKeys(RoutingTable table, string stage)
{
    /// <summary>A ring with one replica per partition, so that one stopped node makes a group unavailable.</summary>
    public const string RemoteRing = "remote";

    public const int RemoteNode = 2;

    public string Payer => Find("Account", 0, "payer");

    public string Payee => Find("Account", 1, "payee");

    public string Saver => Find("Account", 0, "saver");

    public string RemotePayee =>
        Find(RemoteRing, Ring(RemoteRing).Partitions.Index().First(one => one.Item.Members[0] == ProcessCluster.NameOf(RemoteNode)).Index, "payee");

    private RingRoute Ring(string name) => table.Rings.Single(ring => ring.Name == name);

    private string Find(string ring, int partition, string role) =>
        Enumerable.Range(0, 1_000).Select(number => $"{stage}-{role}-{number}").First(key => Ring(ring).PartitionOf(key) == partition);
}
