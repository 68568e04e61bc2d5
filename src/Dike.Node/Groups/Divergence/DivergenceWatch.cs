using System.Collections.Immutable;
using System.Globalization;
using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Divergence;

/// <summary>
/// Compares what the log came to on the members of a group, checkpoint by checkpoint. Replicas that applied the same slots must agree; where they do not, a handler,
/// a runtime or the hardware is not deterministic, and nothing that a replica of the minority says can be trusted. Owned by the
/// <see cref="LogCore"/>.
/// </summary>
/// <remarks>
/// While members differ and no majority is known to agree, the difference is open. It does not stay so: who is silent is asked, the leader has a state check decided, at whose
/// slot all speak that apply the log, and when the time for that is over whoever is part of the difference stops.
/// </remarks>
internal sealed class DivergenceWatch(ReplicaId self, ImmutableArray<ReplicaId> members, string? refutation = null)
{
    /// <summary>How many checkpoints are kept, of this replica and of each other.</summary>
    public const int Capacity = 64;

    /// <summary>How many ticks a difference may stay open if nobody who is silent can be reached: 5 s, enough for what is under way.</summary>
    public const int GraceTicks = 100;

    /// <summary>How many ticks it may stay open while somebody who is silent can be reached: a minute, because one that is behind may yet show who is right.</summary>
    public const int PatienceTicks = 1_200;

    /// <summary>After how many ticks of an open difference the silent are asked: what is under way needs no question.</summary>
    private const int AskAfterTicks = 20;

    /// <summary>After how many more they are asked again.</summary>
    private const int AskEveryTicks = 200;

    private readonly SortedDictionary<ReplicaId, SortedList<long, Checkpoint>> _reports = [];
    private readonly HashSet<(ReplicaId Member, bool IsOutvoted)> _told = [];
    private Slot _ignoredThrough;

    // The last slot at which members differ without a majority, and whether the state alone does: then a chain that all share says nothing.
    private Slot _open;
    private bool _isOpenOfState;
    private int _openTicks;

    /// <summary>Sentences on where this replica differs from a member, each after a space; or none.</summary>
    public Func<ReplicaId, string> Explain { get; set; } = static _ => "";

    public bool HasOthers => members.Length > 1;

    public IEnumerable<ReplicaId> Others => members.Where(IsOther);

    /// <summary>The last slot at which members differ and nobody knows which of them are right, or <see cref="Slot.None"/>.</summary>
    public Slot Open => _open;

    /// <summary>Whether there is one: ticks are needed.</summary>
    public bool IsOpen => _open != Slot.None;

    /// <summary>Whether a majority has shown in this run that this replica is wrong: starting it again changes nothing about that.</summary>
    public bool IsRefuted { get; private set; }

    /// <summary>Why this replica must not even start, or null: it was refuted in an earlier run.</summary>
    public string? StaysStopped => refutation is null ? null : $"it was found to differ from the other members, and nothing has been done about it since. {refutation}";

    /// <summary>What a member that has just come needs to know of this replica: its last checkpoint, and the last one with a state hash.</summary>
    public IEnumerable<Checkpoint> Latest
    {
        get
        {
            IList<Checkpoint> own = _reports.TryGetValue(self, out SortedList<long, Checkpoint>? reports) ? reports.Values : [];
            int hashed = own.Count - 1;
            while (hashed >= 0 && own[hashed].StateHash is null)
            {
                hashed--;
            }

            return own.Where((_, index) => index == hashed || index == own.Count - 1);
        }
    }

    /// <summary>The group has other members now, or this replica another id. What those who left said counts no more.</summary>
    public void MembersAre(ReplicaId here, ImmutableArray<ReplicaId> present)
    {
        Invariant.Require(!present.IsDefaultOrEmpty, $"replica {here}");
        if (here != self && _reports.Remove(self, out SortedList<long, Checkpoint>? own))
        {
            _reports[here] = own;
        }

        (self, members) = (here, present);
        foreach (ReplicaId gone in _reports.Keys.Where(member => member != here && !present.Contains(member)).ToArray())
        {
            _reports.Remove(gone);
        }
    }

    /// <summary>Takes a checkpoint of this replica.</summary>
    /// <returns>Why this replica must stop, or null.</returns>
    public string? Passed(Checkpoint own, List<Difference> differences) => members.Length > 1 && Keep(self, own) ? Compare(own.Slot, differences) : null;

    /// <summary>Takes the report of another member.</summary>
    /// <returns>As for <see cref="Passed"/>.</returns>
    public string? Reported(ReplicaId from, Checkpoint report, List<Difference> differences) =>
        IsOther(from) && Keep(from, report) ? Compare(report.Slot, differences) : null;

    /// <summary>
    /// A member is gone. What it said of slots that this replica has not passed yet is forgotten: it may lose those entries in a crash, where the group does not wait for syncs, and others
    /// be decided in their place. When it is back it says again what it comes to.
    /// </summary>
    public void Gone(ReplicaId member)
    {
        long passed = _reports.TryGetValue(self, out SortedList<long, Checkpoint>? own) && own.Count > 0 ? own.Keys[^1] : 0;
        if (IsOther(member) && _reports.TryGetValue(member, out SortedList<long, Checkpoint>? reports))
        {
            while (reports.Count > 0 && reports.Keys[^1] > passed)
            {
                reports.RemoveAt(reports.Count - 1);
            }

            Invariant.Require(reports.Count == 0 || reports.Keys[^1] <= passed, $"{reports.Count} reports of {member} are kept, passed is {passed}");
        }
    }

    /// <summary>Whether a member has told the hash of its state at a slot, or of a later one.</summary>
    public bool HasHashOf(ReplicaId member, Slot slot) =>
        _reports.TryGetValue(member, out SortedList<long, Checkpoint>? reports) && reports.Values.Any(report => report.Slot >= slot && report.StateHash is not null);

    /// <summary>What this replica came to at a slot, as far as it is kept.</summary>
    public Checkpoint? At(Slot slot) => Find(self, slot);

    /// <summary>Whether every member has reported this replica's state hash for a slot.</summary>
    public bool AllAgreeOnState(Slot slot) =>
        members.Length == 1 || (At(slot) is { StateHash: not null } own && members.All(member => Find(member, slot) == own));

    /// <summary>The reports that tell the other members what this replica came to at a slot.</summary>
    public IEnumerable<(ReplicaId To, GroupMessage Message)> ReportsOf(Slot slot) =>
        At(slot) is { } own ? members.Where(IsOther).Select(member => (member, (GroupMessage)new HashReport(own, IsQuestion: false))) : [];

    /// <summary>One tick has passed.</summary>
    /// <param name="isUp">Whether a member can be reached.</param>
    /// <param name="silent">Filled with the members that should be asked now what they came to at <see cref="Open"/>.</param>
    /// <returns>As for <see cref="Passed"/>.</returns>
    public string? Tick(Func<ReplicaId, bool> isUp, List<ReplicaId> silent)
    {
        if (!IsOpen)
        {
            return null;
        }

        (ReplicaId Member, Checkpoint Report)[] known = Known(_open);
        int agreeing = Largest(known).Count;
        if (agreeing == known.Length || IsMajority(agreeing))
        {
            // Who differed has left the group, or the slot lies in the stretch of a skip.
            Close();
            return null;
        }

        _openTicks++;
        ReplicaId[] reachable = [.. members.Where(member => isUp(member) && !known.Any(pair => pair.Member == member))];
        if (_openTicks % AskEveryTicks == AskAfterTicks)
        {
            silent.AddRange(reachable);
        }

        bool isOver = _openTicks >= (reachable.Length > 0 ? PatienceTicks : GraceTicks);
        return isOver && known.Any(pair => pair.Member == self) ? NoMajority(At(_open)!.Value, known) : null;
    }

    /// <summary>The state was replaced by that of another member: what this replica came to before says nothing about it.</summary>
    public void Restored() => _reports.Remove(self);

    /// <summary>
    /// A skip was decided at <paramref name="through"/>: between the slot that it names and its own, a replica that executed the command and one that did not rightly
    /// differ, so nothing of that stretch is compared.
    /// </summary>
    public void Ignore(Slot from, Slot through)
    {
        _ignoredThrough = through > _ignoredThrough ? through : _ignoredThrough;
        foreach (SortedList<long, Checkpoint> reports in _reports.Values)
        {
            foreach (long slot in reports.Keys.Where(slot => slot >= from.Value && slot <= through.Value).ToArray())
            {
                reports.Remove(slot);
            }
        }
    }

    /// <summary>Whether what the log came to at a slot may be told to the others and compared.</summary>
    public bool Compares(Slot slot) => slot > _ignoredThrough;

    /// <summary>Whether a replica is a member and not this one.</summary>
    public bool IsOther(ReplicaId replica) => replica != self && members.Contains(replica);

    private bool Keep(ReplicaId member, Checkpoint checkpoint)
    {
        if (!Compares(checkpoint.Slot))
        {
            return false;
        }

        if (!_reports.TryGetValue(member, out SortedList<long, Checkpoint>? reports))
        {
            _reports.Add(member, reports = []);
        }

        // A report that comes twice, or again from a replica that reads its log anew, counts once: the last one.
        reports[checkpoint.Slot.Value] = checkpoint;
        if (reports.Count > Capacity)
        {
            reports.RemoveAt(Oldest(reports.Values));
        }

        Invariant.Require(reports.Count <= Capacity, $"{reports.Count} reports of {member}");
        return true;
    }

    private string? Compare(Slot slot, List<Difference> differences)
    {
        (ReplicaId Member, Checkpoint Report)[] known = Known(slot);
        (Checkpoint right, int agreeing) = Largest(known);
        bool isDecided = IsMajority(agreeing);
        if (isDecided && slot >= _open && (!_isOpenOfState || known.All(pair => pair.Report.StateHash is not null)))
        {
            Close();
        }

        if (agreeing == known.Length)
        {
            return null;
        }

        if (!isDecided && slot >= _open)
        {
            (_open, _isOpenOfState) = (slot, known.All(pair => pair.Report.Chain == right.Chain));
        }

        return known.Any(pair => pair.Member == self) ? Judge(At(slot)!.Value, known, isDecided ? right : null, differences) : null;
    }

    /// <summary>Members differ, this replica and others.</summary>
    private string? Judge(Checkpoint own, (ReplicaId Member, Checkpoint Report)[] known, Checkpoint? right, List<Difference> differences)
    {
        if (right is { } theirs && !AreEqual(own, theirs))
        {
            IsRefuted = true;
            (ReplicaId Member, Checkpoint Report)[] agreeing = [.. known.Where(pair => AreEqual(pair.Report, theirs))];
            return $"This replica differs from {agreeing.Length} of {members.Length} members, which agree with each other. {Evidence(own, agreeing[0])} "
                + "Its state cannot be trusted: it serves no more, and its log is intact. "
                + "Keep its directory and the logs of the machine as evidence. Run 'dike check' before a restart, to find the key and member.";
        }

        if (right is null && known.Length == members.Length)
        {
            return NoMajority(own, known);
        }

        foreach ((ReplicaId Member, Checkpoint Report) other in known.Where(pair => !AreEqual(pair.Report, own)))
        {
            if (!_told.Contains((other.Member, true)) && _told.Add((other.Member, right is not null)))
            {
                differences.Add(new Difference(other.Member, Evidence(own, other), IsOutvoted: right is not null));
            }
        }

        return null;
    }

    private void Close() => (_open, _isOpenOfState, _openTicks) = (Slot.None, false, 0);

    /// <summary>Which of too many goes first. A wrong state may show at no other slot than those at which it was hashed, so these stay longer.</summary>
    private static int Oldest(IList<Checkpoint> reports) =>
        reports.Count(report => report.StateHash is not null) > Capacity / 2 ? 0 : reports.TakeWhile(report => report.StateHash is not null).Count();

    private string NoMajority(Checkpoint own, (ReplicaId Member, Checkpoint Report)[] known) =>
        $"The members of the group differ and no majority agrees: {known.Length} of {members.Length} have said what they came to. {Evidence(own, known.First(pair => !AreEqual(pair.Report, own)))} "
        + "Nobody can say which state is right: the group stops. Keep all directories as evidence and look for what is not deterministic in the handlers. "
        + "If members are missing, bring them back and start the others again: with a majority the group goes on.";

    /// <summary>
    /// Who has said what of a slot. A state hash is computed at few slots only, and perhaps not by all: where state hashes differ under one chain, who has none says
    /// nothing, or it would agree with both sides.
    /// </summary>
    private (ReplicaId Member, Checkpoint Report)[] Known(Slot slot)
    {
        (ReplicaId Member, Checkpoint Report)[] known =
            [.. members.Select(member => (member, Find(member, slot))).Where(pair => pair.Item2 is not null).Select(pair => (pair.member, pair.Item2!.Value))];
        bool isOfState = known.Any(one => known.Any(other => one.Report.Chain == other.Report.Chain && !AreEqual(one.Report, other.Report)));
        return isOfState ? [.. known.Where(pair => pair.Report.StateHash is not null)] : known;
    }

    /// <summary>What most of them came to, and how many those are.</summary>
    private static (Checkpoint Report, int Count) Largest((ReplicaId Member, Checkpoint Report)[] known) =>
        known.Select(one => (one.Report, known.Count(other => AreEqual(one.Report, other.Report)))).DefaultIfEmpty().MaxBy(pair => pair.Item2);

    private bool IsMajority(int count) => count > members.Length / 2;

    private Checkpoint? Find(ReplicaId member, Slot slot) =>
        _reports.TryGetValue(member, out SortedList<long, Checkpoint>? reports) && reports.TryGetValue(slot.Value, out Checkpoint found) ? found : null;

    private static bool AreEqual(Checkpoint one, Checkpoint other) =>
        one.Chain == other.Chain && (one.StateHash is null || other.StateHash is null || one.StateHash == other.StateHash);

    private string Evidence(Checkpoint own, (ReplicaId Member, Checkpoint Report) other)
    {
        long lastEqual = _reports[self].Values
            .Where(earlier => earlier.Slot < own.Slot && Find(other.Member, earlier.Slot) is { } theirs && AreEqual(earlier, theirs))
            .Select(earlier => earlier.Slot.Value)
            .LastOrDefault();
        return string.Create(
            CultureInfo.InvariantCulture,
            $"First differing range: slots {lastEqual + 1} to {own.Slot}; here chain {own.Chain:x32}{State(own)}, "
            + $"at replica {other.Member} chain {other.Report.Chain:x32}{State(other.Report)}.{Explain(other.Member)}");
    }

    private static string State(Checkpoint checkpoint) =>
        checkpoint.StateHash is { } hash ? string.Create(CultureInfo.InvariantCulture, $" and state {hash:x32}") : "";
}
