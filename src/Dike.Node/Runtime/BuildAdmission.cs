using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Legacy;
using Dike.Node.Recovery;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>Decides at a start whether this build may run on the data directory, and at a clean stop leaves what the next build needs.</summary>
internal sealed class BuildAdmission(NodeParts parts)
{
    private readonly CleanStops _stops = new(parts.Files.Directory, parts.Files.Identity);
    private readonly ReplayChecks _checks = new(parts.Files.Directory, parts.Files.Identity.Name, parts.Options.StateMachines, parts.Logger);

    /// <inheritdoc cref="ShardSetup.Stops"/>
    public Dictionary<GroupId, CleanStop> Stops { get; private set; } = [];

    /// <inheritdoc cref="IDeployBarrier.IsRescue"/>
    public bool IsRescue { get; private set; }

    /// <exception cref="DikeConfigurationException">This build would misread the data, or change what its commands came to.</exception>
    public void Admit(Dictionary<GroupId, RecoveredState> logs, SnapshotFiles snapshots, CancellationToken cancellationToken)
    {
        (DataDirectory directory, string node) = (parts.Files.Directory, parts.Files.Identity.Name);
        Stops = _stops.Read(logs.Keys, path => NodeLog.DocumentIgnored(parts.Logger, node, path));
        var revisions = new StoredRevisions(logs, snapshots, parts.Options.StateMachines, parts.Maps.Current?.Directory);
        if (revisions.HasAny || revisions.HasUnguardedData)
        {
            parts.Local.Features.Applied(revisions.HasAny ? FeatureLevels.Revisions : FeatureLevels.Initial);
        }

        var upgrade = new ReleaseUpgrade(parts);
        var contracts = new StoredContracts(
            directory, node, parts.Options.StateMachines, machine => SnapshotCheck.MayHaveOneOf(machine, snapshots, logs), parts.Logger)
        {
            Release = upgrade.Note,
            IsRescue = revisions.IsRescue,
        };
        try
        {
            // First what notes nothing: a build that is refused leaves no trace.
            if (parts.Maps.Current is { } map && !revisions.IsRescue)
            {
                new ProcedureLayout(parts.Options.StateMachines, map).Admit();
            }

            upgrade.Admit(revisions.ChangedMachines);
            revisions.Admit(directory.Location, (machine, groups) => DeployLog.ChecksKeys(parts.Logger, node, machine, groups), cancellationToken);
            _checks.Admit(logs.ExceptBy(revisions.Foreign, log => log.Key).ToDictionary(), snapshots, cancellationToken);
            contracts.Admit(parts.Local.Features.IsBelow(FeatureLevels.Revisions) ? null : revisions.Guards);
        }
        catch (Exception error) when (error is DikeConfigurationException or OperationCanceledException)
        {
            _stops.Write(Stops);
            throw;
        }

        upgrade.GuardLevel();
        IsRescue = revisions.IsRescue;
        _stops.Write(parts.Options.SavesBeforeAnswering ? CleanStops.WithOutputGates(Stops, logs) : revisions.Lasting(Stops));
        foreach (string guess in revisions.Guesses)
        {
            DeployLog.Guesses(parts.Logger, node, guess);
        }
    }

    /// <summary>Call it once no group runs any more, and the journal is closed.</summary>
    public void Stopped(Shard shard)
    {
        foreach (GroupHost host in shard.Groups.IsInTurn ? [] : shard.Groups.All)
        {
            if (!host.IsHalted && host.Core.Log.Deploy.Stop is { } stop)
            {
                Stops[host.Description.Group] = stop;
            }
        }

        // What a run with output gates wrote at its start also covers the groups that have halted.
        _stops.Write(parts.Options.SavesBeforeAnswering ? [] : Stops);
    }
}
