using Dike.Node.Diagnostics;
using Dike.Node.Founding;
using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Node.Runtime;

/// <summary>What a member of several does about damage at its start: it gives up no more than the damage has made worthless, and only once the others can do without that.</summary>
internal sealed class JournalRepair(NodeParts parts, ClusterMembership membership)
{
    /// <summary>For how many election timeouts the others must have been able to do without a damaged node's data: a leader that is gone is believed in for less.</summary>
    private const int SparedTimeouts = 4;

    /// <summary>So many numbers of groups are named in the log.</summary>
    private const int MostNamed = 20;

    private NodeIdentity Self => parts.Files.Identity;

    /// <summary>Where blocks of the journal are lost, makes learners of the replicas that may have had records in them.</summary>
    /// <returns>False if that does not help: something else is damaged, or nobody can tell whose records are lost. Nothing was changed then.</returns>
    /// <exception cref="DikeStorageException">The journal could not be written.</exception>
    public async Task<bool> TrySalvageAsync(LogDamagedException damage, CancellationToken cancellationToken)
    {
        if (damage.Lsn == 0 || Examine(damage) is not { } salvage)
        {
            return false;
        }

        if (!salvage.Learners.IsEmpty)
        {
            await WaitUntilSparedAsync(new FoundingProbe([.. salvage.Learners.Select(static group => group.Value)]), cancellationToken).ConfigureAwait(false);
        }

        try
        {
            salvage.Apply();
        }
        catch (IOException error)
        {
            throw Refusal.Storage($"The data in '{parts.Files.Directory.Location}' cannot be used: {error.Message}", error);
        }

        string named = string.Join(", ", salvage.Learners.Take(MostNamed)) + (salvage.Learners.Length > MostNamed ? ", ..." : "");
        NodeLog.Salvaged(parts.Logger, Self.Name, salvage.WholeGroups, salvage.Learners.Length, named, salvage.KeptAs);
        return true;
    }

    /// <summary>Ends when the others can do without what the probe names.</summary>
    public Task WaitUntilSparedAsync(FoundingProbe probe, CancellationToken cancellationToken) =>
        new DamagedMember(parts.Local, membership, parts.PollSeeds(probe), parts.Logger)
            .WaitUntilSparedAsync(SparedTimeouts * parts.Options.ElectionTimeout, cancellationToken);

    private JournalSalvage? Examine(LogDamagedException damage)
    {
        try
        {
            DataDirectory directory = parts.Files.Directory;
            var snapshots = SnapshotFiles.Open(directory);
            var files = JournalFiles.Open(directory, new StoreIdentity(membership.FoundedAs, Self.Name, Self.Incarnation), new WriteAheadLogOptions().SegmentBytes);
            return JournalSalvage.Examine(files, damage.Path, (group, slot) => snapshots.List(group).Contains(slot));
        }
        catch (IOException error)
        {
            NodeLog.JournalDamaged(parts.Logger, Self.Name, error.Message);
            return null;
        }
    }
}
