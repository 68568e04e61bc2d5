using Dike.Compatibility;
using Dike.Node.Diagnostics;
using Dike.Node.Persistence;
using Dike.Node.Replicated;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Legacy;

/// <summary>Keeps a build from misreading data from before feature level 5, which has no revision and is not migrated.</summary>
/// <param name="location">The data directory, for the refusal.</param>
/// <param name="node">The node's name.</param>
/// <param name="machines">The machines of this build.</param>
/// <param name="hasSnapshotOf">Whether the directory has a snapshot of a machine. Without one, its state is made anew from the commands.</param>
/// <param name="logger">Told of a conflict that the operator has accepted.</param>
internal sealed class EarlierContracts(string location, string node, StateMachineCollection machines, Predicate<string> hasSnapshotOf, ILogger logger)
{
    /// <summary>
    /// Null unless an earlier contract may tell of data that the one of this build does not. After a rollback, the next build must still fit what
    /// the withdrawn one has written.
    /// </summary>
    /// <exception cref="DikeConfigurationException">This build would misread that data.</exception>
    public StoredContract? WhatIsLeftOf(StoredContract stored, Predicate<MachineType>? isGuarded)
    {
        ContractSheet earlier = stored.ReadSheet();
        if (machines.Find(earlier.Machine)?.Contract is not { Sheet: { } own } contract)
        {
            return stored;
        }

        if (isGuarded?.Invoke(machines.Find(contract.Name)!) == true)
        {
            return null;
        }

        string? ofState = stored.HasStates ? ContractDiff.FindConflictOfState(earlier, own) : null;
        string? conflict = ContractDiff.FindConflictOfLog(earlier, own) ?? (ofState is not null && hasSnapshotOf(contract.Name) ? ofState : null);
        if (conflict is null)
        {
            StoredContract left = stored with { HasStates = stored.HasStates && ofState is null && !ContractDiff.ReadsStatesOf(earlier, own) };
            return left.HasStates || !ContractDiff.ReadsLogOf(earlier, own) ? left : null;
        }

        if (!contract.Hash.Equals(machines.AcceptedContractOf(contract.Name), StringComparison.OrdinalIgnoreCase))
        {
            throw Refusal.Configuration(
                $"The data in '{location}' was used by a build whose contract of {contract.Name} differs. "
                + $"This build would misread the data, because {conflict}. "
                + "Data from before feature level 5 is not migrated. Start the old code on this version of Dike, stop it cleanly, and then "
                + "deploy the change. If you do not need the data, start with an empty directory. "
                + $"If you know that nothing stored is affected, set Dike:StateMachines:{contract.Name}:AcceptedContract to {contract.Hash}.");
        }

        NodeLog.BreakAccepted(logger, node, contract.Name, conflict);
        return null;
    }
}
