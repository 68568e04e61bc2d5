using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Poison;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Gets a log past a command that no replica can finish, without an operator. Each member reports its quarantine if it knows that none of its
/// runs has finished the slot. Once all do, the <see cref="SkipPoll"/> begins. Owned by <see cref="Progress"/>.
/// </summary>
/// <remarks>A report promises nothing, so a member that hears of one who has applied the slot can try it again at once.</remarks>
internal sealed class UnfinishedVote(Replica replica, ApplyLoop loop, SkipPoll poll, GroupOptions options)
{
    /// <summary>In election timeouts. After that, a slot that was undone stops the replica as any other quarantine does.</summary>
    private const int QuietTimeouts = 8;

    private readonly Dictionary<ReplicaId, (Slot Slot, long Tick)> _reports = [];
    private (Slot Slot, long Tick) _own;
    private long _ticks;

    /// <summary>Whether it needs ticks.</summary>
    public bool IsBusy => IsVoting || loop.ExpectsSkip;

    private bool IsVoting => loop.IsQuarantineUnfinished
        && Math.Max(options.ClusterLevel(), loop.AppliedRing.Tables.Level) >= FeatureLevels.UnfinishedCommands;

    private IEnumerable<Member> Others => replica.Members.Where(member => member.Id != replica.Self.Id);

    /// <summary>The first report waits for no tick, because all callers of the log may be waiting.</summary>
    public void Follow(GroupOutputs outputs)
    {
        if (IsVoting && _own.Slot != loop.Quarantined)
        {
            _own = (loop.Quarantined, _ticks);
            Report(outputs);
        }
    }

    public void Tick(GroupOutputs outputs)
    {
        _ticks++;
        _own = loop.Quarantined == Slot.None ? (Slot.None, _ticks) : _own;
        loop.ExpectsSkip &= _ticks - _own.Tick < QuietTimeouts * options.Paxos.ElectionTimeoutTicks;
        Report(outputs);
    }

    public void Receive(ReplicaId from, SlotReport report, GroupOutputs outputs)
    {
        if (report.HasApplied)
        {
            loop.Vouch(report.Slot, outputs);
        }
        else if (report.Slot <= loop.AppliedRing.Applied && !loop.AppliedRing.Skipped.Contains(report.Slot))
        {
            outputs.GroupSends.Add((from, report with { HasApplied = true }));
        }
        else
        {
            _reports[from] = (report.Slot, _ticks);
            BeginIfAllHaveReported(outputs);
        }
    }

    private void Report(GroupOutputs outputs)
    {
        if (IsVoting && IsMember())
        {
            Slot slot = loop.Quarantined;
            Invariant.Require(slot > loop.AppliedRing.Applied, $"slot {slot} is in quarantine, applied {loop.AppliedRing.Applied}");
            outputs.GroupSends.AddRange(Others.Select(member => (member.Id, (GroupMessage)new SlotReport(slot, HasApplied: false))));
            BeginIfAllHaveReported(outputs);
        }
    }

    /// <summary>A follower's poll ends with an election, so it leaves the poll to a leader that is still in office.</summary>
    private void BeginIfAllHaveReported(GroupOutputs outputs)
    {
        Slot slot = loop.Quarantined;
        if (IsVoting && IsMember() && (replica.IsLeader || !loop.ExpectsSkip) && !poll.IsOpen(slot) && Others.All(HasReportedLately)
            && SlotView.Of(replica, loop, slot).Obstacle is null)
        {
            poll.Begin(slot, LogEntryKind.SkipUnfinished, outputs);
        }
    }

    private bool IsMember() => replica.Members.Any(member => member.Id == replica.Self.Id);

    private bool HasReportedLately(Member member) => _reports.TryGetValue(member.Id, out (Slot Slot, long Tick) report)
        && report.Slot == loop.Quarantined && _ticks - report.Tick <= options.Paxos.ElectionTimeoutTicks;
}
