using System.Collections.Immutable;
using Dike.Node.Founding;
using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>
/// Whom a simulated node lets in: the production roster and list of boots, kept as documents on the node's disk and asked as a node asks them that is dialled or dials. Each start reads them anew;
/// a directory that was lost begins with what the others know, by the rule of a node that rejoins.
/// </summary>
internal sealed class KnownPeers(SimulatedWorld world, SimulatedNode node)
{
    private readonly HashSet<string> _refusals = [];
    private readonly Dictionary<ulong, ulong> _seen = [];
    private Roster? _roster;
    private PeerBoots? _boots;

    /// <summary>Which incarnation of each member counts; what the directory's group decides goes there.</summary>
    public Roster Roster => _roster ?? throw new InvalidOperationException($"{node.Name} has not been started.");

    /// <summary>The ids of the node's last starts, as its directory has them, see <see cref="StartIds"/>.</summary>
    public ImmutableArray<ulong> Starts { get; private set; } = [];

    private NodeIdentity Self => new(node.Name, node.Incarnation, node.Boot);

    /// <summary>The directory is lost, and a copy of an earlier one is in its place, or none.</summary>
    public void Wipe(DirectoryCopy? copy)
    {
        Starts = copy?.Starts ?? [];
        _seen.Clear();
    }

    /// <summary>Whether this node can tell that a directory is an old copy: it has seen as late a start as the next one of the copy, or knows that another directory took its place.</summary>
    public bool CanRefute(DirectoryCopy copy) => Roster.State.Superseded.Contains(copy.Incarnation) || _seen.GetValueOrDefault(copy.Incarnation) > copy.Boot;

    /// <summary>One more start is written down.</summary>
    public void Started(ulong id) => Starts = StartIds.Add(Starts, id);

    /// <summary>A process reads what its directory knows of the others.</summary>
    /// <returns>False if the directory is a new one and nobody answers who knows the cluster: then it is no member yet.</returns>
    /// <exception cref="IOException">The disk fails, or has no space for a document.</exception>
    public bool TryRead(DataDirectory directory)
    {
        _refusals.Clear();
        if (directory.ReadDocument(PeerBoots.DocumentName) is null)
        {
            if (!TryJoin(directory))
            {
                return false;
            }

            PeerBoots.Begin(directory);
        }

        _roster = new Roster(directory, world.Membership, Self);
        _boots = new PeerBoots(directory);
        return true;
    }

    /// <summary>Lets another node in or refuses it. A full disk refuses it for now; one that fails ends this node.</summary>
    /// <param name="other">Who is at the other end.</param>
    /// <param name="cut">Ends the link.</param>
    /// <returns>To be called when the link has ended; null if it is refused.</returns>
    public Action? Admit(SimulatedNode other, Action<string> cut)
    {
        Roster roster = Roster;
        try
        {
            string? refusal = roster.Open(
                other.Name, other.Incarnation, () => _boots!.Refuse(other.Name, other.Incarnation, other.Boot, other.StartId, _boots.Moment, other.Peers.Starts[1..]), cut, out RosterLink? link);
            if (refusal is not null && _refusals.Add(refusal))
            {
                world.Trace.Say(node.Index, $"refuses {other.Name}: {refusal}");
            }

            if (link is null)
            {
                NoteRefusal(other);
                return null;
            }

            _seen[other.Incarnation] = other.Boot;
            return () => roster.Close(link);
        }
        catch (DiskFullException)
        {
            return null;
        }
        catch (IOException error)
        {
            node.Die(error.Message);
            return null;
        }
    }

    private void NoteRefusal(SimulatedNode other)
    {
        if (other.RunsOldCopy)
        {
            world.Probes.Fired(FaultKind.OldCopy);
        }
    }

    /// <summary>The founding directories belong to the cluster from the beginning; each later one asks who is there, as an empty node does.</summary>
    private bool TryJoin(DataDirectory directory)
    {
        if (world.Membership.IndexOf(node.Name, node.Incarnation) >= 0)
        {
            return true;
        }

        SimulatedNode[] there =
        [
            .. world.Nodes.Where(other => other != node && other.IsAlive && other.PausedUntil <= world.Now)
                .Where(other => world.Links.AreConnected(node.Index, other.Index)),
        ];
        ImmutableArray<string> seeds = [.. world.Nodes.Select(other => other.Name)];
        var answers = there.ToDictionary(
            other => other.Name, other => new FoundingAnswer(other.Name, other.Incarnation, world.Membership.ClusterName, seeds, world.Membership, other.Peers.Roster.State));
        if (FoundingRule.Decide(Self, world.Membership.ClusterName, seeds, answers) is not FoundingDecision.Rejoin rejoin)
        {
            return false;
        }

        Roster.Adopt(directory, rejoin.Roster);
        return true;
    }
}
