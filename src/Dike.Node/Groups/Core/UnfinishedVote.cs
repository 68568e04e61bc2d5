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
    private readonly Dictionary<ReplicaId, long> _reportedAt = [];
    private Slot _slot;
    private long _ticks;

    /// <summary>Whether it needs ticks.</summary>
    public bool IsBusy => loop.IsQuarantineUnfinished
        && Math.Max(options.ClusterLevel(), loop.AppliedRing.Tables.Level) >= FeatureLevels.UnfinishedCommands;

    private IEnumerable<Member> Others => replica.Members.Where(member => member.Id != replica.Self.Id);

    public void Tick(GroupOutputs outputs)
    {
        _ticks++;
        if (!IsBusy || _slot != loop.Quarantined)
        {
            _reportedAt.Clear();
            _slot = loop.Quarantined;
        }

        if (!IsBusy || !replica.Members.Any(member => member.Id == replica.Self.Id))
        {
            return;
        }

        Invariant.Require(_slot > loop.AppliedRing.Applied, $"slot {_slot} is in quarantine, applied {loop.AppliedRing.Applied}");
        outputs.GroupSends.AddRange(Others.Select(member => (member.Id, (GroupMessage)new SlotReport(_slot, HasApplied: false))));
        if (!poll.IsPolling && Others.All(HasReportedLately) && SlotView.Of(replica, loop, _slot).Obstacle is null)
        {
            poll.Begin(_slot, LogEntryKind.SkipUnfinished, outputs);
        }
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
        else if (report.Slot == _slot)
        {
            _reportedAt[from] = _ticks;
        }
    }

    private bool HasReportedLately(Member member) =>
        _reportedAt.TryGetValue(member.Id, out long tick) && _ticks - tick <= options.Paxos.ElectionTimeoutTicks;
}
