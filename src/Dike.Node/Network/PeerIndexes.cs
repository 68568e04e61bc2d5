using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>
/// Has this node keep the indexes of its peers' builds beside its own, so that any leader answers the look-ups of any node during a deploy.
/// A peer's indexes stay until it returns with another build, or leaves the cluster. Safe from any thread.
/// </summary>
internal sealed class PeerIndexes(LocalNode local)
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, Build> _builds = new(StringComparer.Ordinal);

    /// <summary>Takes the handshake of a member that is let in.</summary>
    public void Learn(Hello peer)
    {
        lock (_gate)
        {
            if (_builds.GetValueOrDefault(peer.NodeName)?.Contracts != peer.Contracts)
            {
                _builds[peer.NodeName] = new Build(peer.Contracts, peer.Contracts == local.Contracts ? [] : [.. ReadersOf(peer.Contracts)]);
                Refresh();
            }
        }
    }

    /// <summary>Follows a change of the cluster's nodes.</summary>
    public void Refresh()
    {
        lock (_gate)
        {
            string[] members = [.. local.NodeNames];
            (string Machine, IndexReader Reader)[] wanted = [.. _builds.Where(one => members.Contains(one.Key)).SelectMany(one => one.Value.Readers)];
            foreach (MachineType type in local.Machines.Names.Select(name => local.Machines.Find(name)!))
            {
                // An index that is still wanted keeps its reader, by which replicas know its entries.
                IndexReader[] readers =
                [
                    .. wanted.Where(one => one.Machine == type.Contract.Name).Select(one => one.Reader).DistinctBy(IdentityOf)
                        .Select(reader => Array.Find(type.PeerIndexes, kept => IdentityOf(kept) == IdentityOf(reader)) ?? reader),
                ];
                if (!readers.SequenceEqual(type.PeerIndexes))
                {
                    type.PeerIndexes = readers;
                }
            }
        }
    }

    private static (string Name, string Text) IdentityOf(IndexReader reader) => (reader.Definition.Name, reader.Definition.Text);

    private IEnumerable<(string Machine, IndexReader Reader)> ReadersOf(string contracts) =>
        from name in local.Machines.Names
        let peer = IndexedBuild.Parse(contracts, name)
        where peer.Indexes.Length > 0 && peer.Schema.IsStrict
        let type = local.Machines.Find(name)!
        let own = new IndexedBuild(type.Schema, type.Contract.Indexes)
        from index in own.Lacks(peer)
        where own.FindConflict(index, peer) is null
        select (name, new IndexReader(index, type.Schema, peer.Schema));

    private sealed record Build(string Contracts, (string Machine, IndexReader Reader)[] Readers);
}
