using Dike.Compatibility;
using Dike.Node.Groups.Divergence;
using Dike.Node.Identity;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>
/// Keeps the <see cref="ReplayCheck"/> of each group from a planned stop to the starts behind it, with the contract under which it was made. Used by who starts the node, by the shard, and by who stops it,
/// one after the other.
/// </summary>
internal sealed class ReplayChecks
{
    private const byte Format = 1;
    private const int CheckBytes = 4 + 8 + 8 + 4 + 16;

    private readonly DataDirectory _directory;
    private readonly StateMachineCollection _machines;
    private readonly SortedDictionary<int, (string Contract, ReplayCheck Check)> _byGroup = [];
    private readonly Dictionary<string, bool> _fits = [];

    /// <param name="directory">Where the document is.</param>
    /// <param name="machines">The machines of this build.</param>
    /// <param name="onLost">Told its path if it is damaged.</param>
    /// <exception cref="IOException">It cannot be read.</exception>
    public ReplayChecks(DataDirectory directory, StateMachineCollection machines, Action<string> onLost)
    {
        (_directory, _machines) = (directory, machines);
        if (NodeFiles.ReadUnlessLost(directory, ReplayCheck.DocumentName, onLost) is not { } document)
        {
            return;
        }

        var reader = new WireReader(document);
        ClusterMembership.RequireFormat(reader.Byte(), Format, "list of replay checks");
        for (int contracts = reader.Count(2 * sizeof(int)); contracts > 0; contracts--)
        {
            string contract = reader.String(int.MaxValue);
            for (int groups = reader.Count(CheckBytes); groups > 0; groups--)
            {
                _byGroup[reader.Int32()] = (contract, new ReplayCheck(new Slot(reader.Int64()), reader.Int64(), reader.Int32(), new UInt128(reader.UInt64(), reader.UInt64())));
            }
        }

        reader.End();
    }

    /// <summary>Null if there is none, or if this build writes states or timers in another way: whether it may is the business of <see cref="StoredContracts"/>.</summary>
    public ReplayCheck? Find(GroupId group, MachineContract own)
    {
        if (!_byGroup.TryGetValue(group.Value, out (string Contract, ReplayCheck Check) kept) || own.Sheet is not { } sheet)
        {
            return null;
        }

        if (!_fits.TryGetValue(kept.Contract, out bool fits))
        {
            _fits[kept.Contract] = fits = new ContractSet(kept.Contract).Find(own.Name) is { } earlier
                && (ContractDiff.FindConflictOfState(earlier, sheet) ?? ContractDiff.FindConflictOfLog(earlier, sheet)) is null;
        }

        return fits && !own.ExportMayVary ? kept.Check : null;
    }

    /// <summary>Writes the document. A group without a new check keeps its old one, as that which has failed must.</summary>
    /// <exception cref="IOException">It could not be written, for another reason than a full disk.</exception>
    public void Save(IReadOnlyList<(GroupId Group, ReplayCheck Check, string Machine)> made)
    {
        if (made.Count == 0)
        {
            return;
        }

        foreach ((GroupId group, ReplayCheck check, string machine) in made)
        {
            _byGroup[group.Value] = (_machines.Find(machine)!.Contract.Text, check);
        }

        try
        {
            NodeFiles.Write(_directory, ReplayCheck.DocumentName, Write);
        }
        catch (DiskFullException)
        {
            // The older checks are still true, and the stop is no worse than a crash.
        }
    }

    private void Write(WireWriter writer)
    {
        ILookup<string, (int Group, ReplayCheck Check)> byContract = _byGroup.ToLookup(kept => kept.Value.Contract, kept => (kept.Key, kept.Value.Check));
        writer.Byte(Format);
        writer.Int32(byContract.Count);
        foreach (IGrouping<string, (int Group, ReplayCheck Check)> checks in byContract)
        {
            writer.String(checks.Key);
            writer.Int32(checks.Count());
            foreach ((int group, ReplayCheck check) in checks)
            {
                writer.Int32(group);
                writer.Int64(check.Slot.Value);
                writer.Int64(check.LogTime);
                writer.Int32(check.Skips);
                writer.UInt64((ulong)(check.Hash >> 64));
                writer.UInt64((ulong)check.Hash);
            }
        }
    }
}
