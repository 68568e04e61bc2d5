using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Poison;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Carries out a skip, once every member has the slot in quarantine. A member that says so holds the slot for longer than the
/// poll lasts. So none applies it while the skip is on its way, not even after a <c>dike retry</c>. Owned by <see cref="Progress"/>.
/// </summary>
internal sealed class SkipPoll(Replica replica, ApplyLoop loop, Proposer proposer, GroupOptions options)
{
    // In election timeouts, from the order. Silence is refused before a client's default timeout, and an election may follow the answers.
    private const int AnswerTimeouts = 4;
    private const int PollTimeouts = 16;
    private const int PromiseTimeouts = 24;

    private readonly HashSet<ReplicaId> _agreed = [];
    private readonly HashSet<ReplicaId> _givenUp = [];
    private SkipAsked? _question;
    private (Slot Slot, string? Reason) _refusal;
    private long _lastRound;
    private int _ticks;

    /// <summary>Whether it needs ticks.</summary>
    public bool IsBusy => _question is not null || loop.Hold.IsBusy;

    /// <summary>Whether all members have agreed, so that this replica must lead although it is quarantined.</summary>
    public bool IsAgreed { get; private set; }

    /// <summary>The members that have yet to agree. Below the level, they could not read the question.</summary>
    private IEnumerable<Member> Silent => Math.Max(options.ClusterLevel(), loop.AppliedRing.Tables.Level) < FeatureLevels.AgreedSkips
        ? []
        : replica.Members.Where(member => member.Id != replica.Self.Id && !_agreed.Contains(member.Id) && !_givenUp.Contains(member.Id));

    public static string AppliedText(Slot slot, string node) =>
        $"Node '{node}' has applied slot {slot}, so its caller may have the result. Nothing was skipped. "
        + "Check the slot against event 2410. If only some nodes crash at it, give those more memory or replace them.";

    public bool IsOpen(Slot slot) => _question?.Slot == slot;

    /// <summary>Why the last poll about a slot has failed, or null.</summary>
    public string? RefusalOf(Slot slot) => _refusal.Slot == slot ? _refusal.Reason : null;

    /// <summary>A member's data directory is lost for good, and with it whatever that member has applied.</summary>
    public void GiveUp(ReplicaId member) => _givenUp.Add(member);

    /// <returns>Why the slot cannot be skipped, or null if the poll is under way.</returns>
    public string? Begin(Slot slot, LogEntryKind kind, GroupOutputs outputs)
    {
        if (loop.AppliedRing.Skipped.Contains(slot) || IsOpen(slot))
        {
            return null;
        }

        if (slot <= loop.AppliedRing.Applied)
        {
            return AppliedText(slot, replica.Self.Node);
        }

        if (!loop.IsQuarantined(slot))
        {
            return $"Slot {slot} is not in quarantine on node '{replica.Self.Node}'. Nothing was skipped. Take the slot from event 2410.";
        }

        // A restart must not repeat a round.
        _lastRound = Math.Max(_lastRound + 1, (long)(proposer.Self.Boot << 32));
        End(refusal: null);
        _question = new SkipAsked(slot, _lastRound);
        proposer.SkipKind = kind;
        Promise(slot);
        Continue(outputs);
        return null;
    }

    public void Receive(ReplicaId from, SkipAsked asked, GroupOutputs outputs)
    {
        bool isSkipped = loop.AppliedRing.Skipped.Contains(asked.Slot);
        if (isSkipped || asked.Slot <= loop.AppliedRing.Applied)
        {
            outputs.GroupSends.Add((from, new SkipAnswered(asked, HasApplied: !isSkipped)));
        }
        else if (loop.IsQuarantined(asked.Slot))
        {
            Promise(asked.Slot);
            outputs.GroupSends.Add((from, new SkipAnswered(asked, HasApplied: false)));
        }
    }

    public void Receive(ReplicaId from, SkipAnswered answer)
    {
        if (answer.Question != _question || IsAgreed || replica.Members.FirstOrDefault(member => member.Id == from).Node is not { } node)
        {
            return;
        }

        if (answer.HasApplied)
        {
            End(AppliedText(answer.Question.Slot, node));
            return;
        }

        _agreed.Add(from);
        ProposeIfAgreed();
    }

    public void Tick(GroupOutputs outputs)
    {
        loop.Hold.Tick();
        if (_question is not { Slot: var slot })
        {
            return;
        }

        int timeouts = ++_ticks / options.Paxos.ElectionTimeoutTicks;
        if (loop.AppliedRing.Skipped.Contains(slot) || timeouts >= PollTimeouts)
        {
            End(refusal: null);
        }
        else if (timeouts >= AnswerTimeouts && !IsAgreed && Silent.Any())
        {
            End($"Slot {slot} is not known to be in quarantine on {string.Join(", ", Silent.Select(member => $"node '{member.Node}'"))}, "
                + "which may have applied it. Nothing was skipped. Restart such a node until it logs event 2410, and repeat the skip. "
                + "If its data is lost for good, run 'dike nodes remove NAME --force --yes' first.");
        }
        else
        {
            Continue(outputs);
        }
    }

    private void Promise(Slot slot) => loop.Hold.Promise(slot, PromiseTimeouts * options.Paxos.ElectionTimeoutTicks);

    private void Continue(GroupOutputs outputs)
    {
        outputs.GroupSends.AddRange(Silent.Select(member => (member.Id, (GroupMessage)_question!)));
        ProposeIfAgreed();
    }

    private void ProposeIfAgreed()
    {
        IsAgreed |= !Silent.Any();
        Slot slot = _question!.Slot;
        Invariant.Require(
            slot > loop.AppliedRing.Applied || loop.AppliedRing.Skipped.Contains(slot) || replica.Snapshot?.Slot >= slot, $"held slot {slot}");

        // A proposal is lost during a hand-over, so it is repeated whenever none is under way.
        if (IsAgreed && slot > loop.AppliedRing.Applied && (!replica.IsLeader || replica.Last == replica.Decided))
        {
            proposer.RetriesOf = skipped => LoggedRetries.Of(skipped, replica, loop);
            proposer.Skip = slot;
        }
    }

    private void End(string? refusal)
    {
        _refusal = (_question?.Slot ?? Slot.None, refusal);
        _question = null;
        _agreed.Clear();
        _ticks = 0;
        IsAgreed = false;
        proposer.Skip = null;
    }
}
