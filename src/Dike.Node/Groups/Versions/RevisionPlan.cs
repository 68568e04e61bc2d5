using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>Makes sure that a leader logs commands only under a revision that has them. Called by the <see cref="Proposer"/>.</summary>
/// <remarks>A shared log has one revision for all its rings, so a hosted ring's plan follows that of its <c>host</c>.</remarks>
internal sealed class RevisionPlan(Replica replica, AppliedRing applier, GroupOptions options, RevisionPlan? host = null)
{
    private (ConfigurationId, Ballot) _epoch;
    private Slot _knownFrom;
    private Slot _extendedAt;
    private bool _hasYielded;
    private (Revision Revision, BuildContracts Contracts)? _logged;

    /// <summary>Whether the group has a revision, or gets one with its next command.</summary>
    public bool IsOn => Active.Current is not null || (Active.Build.Own is not null && options.ClusterLevel() >= FeatureLevels.Revisions);

    /// <summary>
    /// Whether the group gets a revision even if it is idle: it has data from before revisions, or a schema of release 0.3, which a later deploy
    /// would convert by that release's guesses. Nodes of that release apply the new revision too, because it has the same code.
    /// </summary>
    public bool IsOverdue => Active.Current is { } current
        ? !current.IsStrict && Active.Build.Own is { IsStrict: true } own && !Active.IsForeign && own.Parts.SetEquals(current.Parts)
        : applier.Version.Number > 0 && IsOn;

    /// <summary>Whether this leader's entry for its own revision is on its way.</summary>
    public bool IsExtending => host?.IsExtending ?? _extendedAt > applier.Applied;

    /// <summary>The contracts of the members that run another build, as far as they were ever linked to this process.</summary>
    public BuildContracts[] OtherBuilds { get => host?.OtherBuilds ?? field; set; } = [];

    private ActiveRevision Active => applier.Tables.Revision;

    /// <summary>Whether this leader knows the revision of its next slot. An entry that it has inherited may be a switch.</summary>
    public bool KnowsRevision()
    {
        if (host is not null)
        {
            return host.KnowsRevision();
        }

        if (_epoch != (replica.Configuration, replica.Promised))
        {
            (_epoch, _knownFrom, _extendedAt, _hasYielded) = ((replica.Configuration, replica.Promised), replica.Last, Slot.None, false);
        }

        return !IsOn || applier.Applied >= _knownFrom;
    }

    /// <summary>Holds back a call that would log this build's revision too early; see <see cref="IDeployBarrier"/>.</summary>
    public CallResult? RefuseAtBarrier(in IncomingCall call) => options.Barrier is { IsClosed: true } barrier
        && (Active.Current is null ? barrier.Concerns(applier.Contract.Name) : !Covers(call.Call, call.Command))
            ? call.RetryLater(barrier.Await()?.Text)
            : null;

    /// <summary>Refuses a command that the build of another member cannot apply.</summary>
    public CallResult? RefuseUnknownToPeers(in IncomingCall call) =>
        OtherBuilds.Length > 0 && !Covers(call.Call, call.Command) && FindUnable(call.Call, call.Command) is { } unable
            ? Answer.ContractMismatch(call.Ticket, $"It is taken once all members of the group can apply it, and {unable}.")
            : null;

    /// <summary>
    /// The entry that must come before the next proposals, or null. A build that extends the group's revision is logged only when what it adds
    /// is used. Until then the previous build can return without a handover.
    /// </summary>
    /// <param name="commands">The commands that are about to be proposed.</param>
    /// <param name="version">The version that they will run under.</param>
    /// <param name="isRestore">Whether states in this build's layout are about to be proposed.</param>
    public RevisionChange? Next(IReadOnlyList<PendingCommand> commands, int version, bool isRestore) =>
        Active.Build.Own is { IsOfLog: false } own && own != Active.Current && IsOn && !IsExtending
        && (IsOverdue || isRestore || version > Active.Current?.Version || !commands.All(command => Covers(command.Call, command.Command)))
            ? new RevisionChange(RevisionChangeKind.Extend, Slot.None, host?.ExtendAll() ?? own)
            : null;

    /// <summary>
    /// Leaves the first command of an unused group to the build that a majority runs. Otherwise a canary would be the only replica that applies
    /// it. It is tried once in an epoch, because the others may be unable to lead.
    /// </summary>
    public void YieldToMajority(Effects effects)
    {
        if (OtherBuilds.Length == 0 || Active.Current is not null || applier.Version.Number > 0 || _hasYielded)
        {
            return;
        }

        string machine = applier.Contract.Name;
        IEnumerable<Member> majority =
            from build in OtherBuilds.GroupBy(other => other.RevisionLineOf(machine))
            where build.Key is not null && build.Key != BuildContracts.RevisionLine(machine, $"{Active.Build.Own}")
            where build.Count() >= Quorum.Of(replica.Members.Length)
            from member in replica.Members.IntersectBy(build.Select(other => other.Node), member => member.Node)
            select member;
        _hasYielded = majority.Any(member => replica.Transfer(member.Id, effects) is null);
    }

    /// <summary>An entry has been given the log's last slot.</summary>
    public void Proposed(RevisionChange change)
    {
        Invariant.Require(replica.IsLeader && change.Base < replica.Last, $"{change} at slot {replica.Last}");
        (_extendedAt, _knownFrom) = change.Kind == RevisionChangeKind.Extend ? (replica.Last, _knownFrom) : (_extendedAt, replica.Last);
    }

    /// <summary>Whether the group's revision has a call's commands and reads their arguments.</summary>
    public bool Covers(Call call, SystemCommand? decoded) =>
        Active.Current is { } current && (current == Active.Build.Own || IsKnownTo(current, call, decoded));

    /// <summary>A new procedure may call new commands of other rings, so all machines of a shared log get this build's revision.</summary>
    private Revision ExtendAll() =>
        Revision.OfLog(Active.Current!.Machines.Select(machine => machine.IsDormant ? machine : Active.Build.For(machine)));

    private string? FindUnable(Call call, SystemCommand? decoded) => CallCheck.CommandsOf(call, decoded)
        .SelectMany(one => OtherBuilds.Select(build => build.Refuse(applier.Contract, applier.Contract.Find(one.Method)!, one.Arguments.Span)))
        .FirstOrDefault(unable => unable is not null);

    private bool IsKnownTo(Revision revision, Call call, SystemCommand? decoded)
    {
        _logged = _logged?.Revision == revision ? _logged : (revision, new BuildContracts("", revision.Schema));
        return CallCheck.CommandsOf(call, decoded).All(command =>
            _logged.Value.Contracts.Refuse(applier.Contract, applier.Contract.Find(command.Method)!, command.Arguments.Span) is null);
    }
}
