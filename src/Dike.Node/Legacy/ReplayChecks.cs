using Dike.Compatibility;
using Dike.Node.Diagnostics;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Persistence;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Legacy;

/// <summary>
/// Reads the <see cref="ReplayCheck"/> of each group, which releases up to 0.5 wrote at a clean stop, and refuses a build that fails one.
/// A log from before revisions has no other guard against edited code. The check runs before the node takes part, because whatever such a build
/// did in any group would bar the way back.
/// </summary>
internal sealed class ReplayChecks
{
    /// <summary>The name of the document.</summary>
    public const string DocumentName = "replay";

    private const byte Format = 1;
    private const int CheckBytes = 4 + 4 + 8 + 8 + 16;

    private readonly DataDirectory _directory;
    private readonly string _node;
    private readonly StateMachineCollection _machines;
    private readonly ILogger _logger;
    private readonly SortedDictionary<int, (Maker Maker, ReplayCheck Check)> _byGroup = [];

    /// <param name="directory">Where the document is.</param>
    /// <param name="node">The node's name.</param>
    /// <param name="machines">The machines of this build.</param>
    /// <param name="logger">Told what is checked, and if the document is damaged.</param>
    /// <exception cref="IOException">It cannot be read.</exception>
    public ReplayChecks(DataDirectory directory, string node, StateMachineCollection machines, ILogger logger)
    {
        (_directory, _node, _machines, _logger) = (directory, node, machines, logger);
        if (Documents.ReadUnlessLost(directory, DocumentName, path => NodeLog.CheckLost(logger, node, path)) is not { } document)
        {
            return;
        }

        var reader = new WireReader(document);
        Documents.RequireFormat(reader.Byte(), Format, "list of replay checks");
        for (int makers = reader.Count(3 * sizeof(int)); makers > 0; makers--)
        {
            var maker = new Maker(reader.String(int.MaxValue), reader.String(int.MaxValue));
            for (int groups = reader.Count(CheckBytes); groups > 0; groups--)
            {
                var check = new ReplayCheck(new GroupId(reader.Int32()), reader.Int32(), new Slot(reader.Int64()), reader.Int64(), new UInt128(reader.UInt64(), reader.UInt64()));
                _byGroup[check.Group.Value] = (maker, check);
            }
        }

        reader.End();
    }

    /// <summary>Tries the checks that another build has made. The same one is never refused: a restart must not depend on that.</summary>
    /// <exception cref="DikeConfigurationException">One fails, or this process cannot see it through.</exception>
    public void Admit(IReadOnlyDictionary<GroupId, RecoveredState> logs, ISnapshotStore snapshots, CancellationToken cancellationToken)
    {
        foreach (IGrouping<Maker, ReplayCheck> made in ByMaker())
        {
            if (FindSuccessor(made.Key) is not { } type || made.Where(check => logs.TryGetValue(check.Group, out RecoveredState? log) && check.CanReplay(log)).ToArray() is not { Length: > 0 } checks)
            {
                continue;
            }

            NodeLog.CheckingReplay(_logger, _node, type.Contract.Name, checks.Length);
            if (Array.Find(checks, check => Fails(check, type, logs[check.Group], snapshots, cancellationToken)) is { } failed)
            {
                throw Refusal.Configuration(
                    $"With this build the commands of {type.Contract.Name} in '{_directory.Location}' come to another state than they did before the node was stopped (group {failed.Group}, through slot {failed.Slot}): "
                    + "a command, an initial value or the way in which the state is written is not the same. Nothing was changed. Start the build that ran before, and keep its behaviour for the old commands: "
                    + $"raise the machine's Version and ask context.Version. If nobody needs the data, start with an empty directory. If this build is the right one, delete '{_directory.DocumentPath(DocumentName)}'.");
            }
        }
    }

    private bool Fails(ReplayCheck check, MachineType type, RecoveredState log, ISnapshotStore snapshots, CancellationToken cancellationToken)
    {
        try
        {
            return check.Fails(type, log, SnapshotRecovery.Load(snapshots, check.Group, log.Snapshot, type), cancellationToken);
        }
        catch (Exception error) when ((error is GroupHaltedException ? error.InnerException : error) is { } cause && ProcessFailure.Is(cause))
        {
            // A lack of memory may pass, and the replica would then apply unchecked what could not be applied here.
            throw Refusal.Configuration(
                $"This build could not be checked against the commands of {type.Contract.Name} in '{_directory.Location}' (group {check.Group}): {cause.Message.TrimEnd('.')}. Nothing was changed. "
                + $"Start it again, or the build that ran before. To start unchecked, delete '{_directory.DocumentPath(DocumentName)}'.");
        }
        catch (Exception error) when (error is LogDamagedException or GroupHaltedException)
        {
            // The replica meets the same when it is opened, says so, and serves nobody.
            return false;
        }
    }

    /// <summary>
    /// The machine of this build, if that is another one and must write equal states and timers alike. Whether it may do otherwise is the business
    /// of <see cref="EarlierContracts"/>.
    /// </summary>
    private MachineType? FindSuccessor(Maker maker) =>
        new ContractSet(maker.Contract).Sheets.FirstOrDefault() is { } earlier
        && _machines.Find(earlier.Machine) is { Contract: { Sheet: { } own, HasPackables: false } } type
        && type.Build != maker.Build
        && (ContractDiff.FindConflictOfState(earlier, own) ?? ContractDiff.FindConflictOfLog(earlier, own)) is null
            ? type
            : null;

    private ILookup<Maker, ReplayCheck> ByMaker() => _byGroup.Values.ToLookup(kept => kept.Maker, kept => kept.Check);

    /// <summary>The machine that has made a check: its <see cref="MachineType.Build"/>, and the text of its contract.</summary>
    private sealed record Maker(string Build, string Contract);
}
