using System.Collections.Immutable;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Makes a shared log host the rings that the directory has given it. A ring's machine first joins the log's revision, so that only builds
/// which have it apply what follows.
/// </summary>
internal sealed class HostingJob(Replica replica, AppliedRing applier, Proposer proposer, GroupOptions options) : LeaderJob
{
    private (ImmutableArray<AssignedRing> Assigned, int Changes, Revision? Revision) _settled;
    private Slot _proposed;

    public override bool IsWaiting => replica.IsLeader && !IsSettled;

    private ImmutableArray<AssignedRing> Assigned => options.Hosting!.RingsOf(applier.Description.Group.Value);

    private Revision? Current => applier.Tables.Revision.Current;

    private bool IsSettled => _settled == (Assigned, applier.Rings.Changes, Current);

    public override bool IsDue(in Moment now) => IsWaiting;

    public override bool Advance(in Moment now, GroupOutputs outputs)
    {
        if (!IsWaiting || applier.Tables.Level < FeatureLevels.SharedLogs || proposer.IsUnderWay(_proposed) || proposer.Revisions.IsExtending)
        {
            return false;
        }

        ImmutableArray<AssignedRing> assigned = Assigned;
        LoggedMachine[] wanted = FindMachines(assigned);
        List<LogEntry> changes = [.. FindChanges(assigned).Select(change => change.ToEntry())];
        if (changes.Count > 0)
        {
            proposer.ProposeOwn(changes, now, outputs);
        }
        else if (NeedsRevision(wanted) && options.Barrier?.Await() is null)
        {
            proposer.ProposeRevision(new RevisionChange(RevisionChangeKind.Extend, Slot.None, Revision.OfLog(wanted)), now, outputs);
        }
        else
        {
            // A build that comes or goes changes nothing of these, so the job keeps looking while it may matter.
            bool isFinal = ListOf(wanted).SequenceEqual(ListOf(Current?.Machines ?? [])) && !Array.Exists(wanted, machine => machine.IsDormant)
                && assigned.All(ring => applier.Rings.OfGroup(ring.Group) is not null);
            _settled = isFinal ? (assigned, applier.Rings.Changes, Current) : default;
            return false;
        }

        _proposed = replica.Last;
        return true;
    }

    private static IEnumerable<(string Name, bool IsDormant)> ListOf(IEnumerable<LoggedMachine> machines) =>
        machines.Select(machine => (machine.Name, machine.IsDormant)).OrderBy(machine => machine.Name, StringComparer.Ordinal);

    private MachineType? TypeOf(string machine) => ((SharedLogType)applier.Type).Find(machine);

    private IEnumerable<RingChange> FindChanges(ImmutableArray<AssignedRing> assigned)
    {
        foreach (AppliedRing ring in applier.Rings.Hosted.Where(ring => options.Hosting!.IsGone(ring.Ring!.Group)))
        {
            yield return new RingChange(RingChangeKind.Leave, ring.Tables.Ring!);
        }

        foreach (AssignedRing ring in assigned.Where(ring => applier.Rings.OfGroup(ring.Group) is null))
        {
            if (Current?.Find(ring.Machine) is { IsDormant: false } logged && TypeOf(ring.Machine) is { } type)
            {
                var hosted = new HostedRing(ring.Group, ring.Name, ring.Machine, type.Contract.Scope);
                yield return new RingChange(RingChangeKind.Join, hosted, logged.Revision.Version);
            }
        }
    }

    /// <summary>This build's revisions of the machines that the log has, and of those that it is to get.</summary>
    private LoggedMachine[] FindMachines(ImmutableArray<AssignedRing> assigned)
    {
        IEnumerable<string> names = applier.Rings.Hosted.Select(ring => ring.Contract.Name).Union(assigned.Select(ring => ring.Machine));
        return [.. names.Select(FindMachine).OfType<LoggedMachine>()];
    }

    private LoggedMachine? FindMachine(string name)
    {
        LoggedMachine? logged = Current?.Find(name);
        bool isServed = logged is { IsDormant: false } || !options.Hosting!.IsLacked(name);
        return isServed && TypeOf(name) is { } type && BuildRevision.Of(type).InLog is { } own ? new LoggedMachine(own) : logged;
    }

    /// <summary>A machine without a ring leaves only between deploys, because the entry has this build's revisions of all others.</summary>
    private bool NeedsRevision(LoggedMachine[] wanted)
    {
        (string, bool)[] present = [.. ListOf(Current?.Machines ?? [])];
        return ListOf(wanted).Except(present).Any() || (present.Length > wanted.Length && proposer.Revisions.OtherBuilds.Length == 0);
    }
}
