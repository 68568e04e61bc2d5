using Dike.Node.Groups.Snapshots;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Lets nothing leave a replica before a snapshot has the state that it came from: answers, reply delegates, effects and calls to other groups.
/// A kill is then as good as a <see cref="CleanStop"/>, because nothing has seen the commands after the snapshot. It is for Development.
/// </summary>
internal sealed class OutputGate(Replica replica, ApplyLoop loop, GroupSnapshots snapshots, Leadership leadership)
{
    /// <summary>The pause after a snapshot that has failed.</summary>
    private const int RetryTicks = 10;

    /// <summary>How long callers wait for a replica that is catching up. A snapshot cuts the log, and makes it start over.</summary>
    private const int LaggardTicks = 60;

    private readonly Queue<(Slot Needs, GroupOutputs Outputs)> _held = new();
    private Slot _durable = replica.Snapshot?.Slot ?? Slot.None;
    private int _sinceTaken;

    public bool IsBusy => _held.Count > 0;

    private Slot Needs => loop.AppliedRing.Applied < loop.LastWork ? loop.AppliedRing.Applied : loop.LastWork;

    private bool IsUnsaved => Needs > (replica.Snapshot?.Slot ?? Slot.None);

    public void Tick() => _sinceTaken += IsBusy ? 1 : 0;

    /// <summary>For an answer that does not leave through the group's outputs: whether a slot is saved. If not, it will be.</summary>
    public bool Passes(Slot slot)
    {
        bool isSaved = slot <= _durable || Needs <= _durable;
        if (!isSaved && !IsBusy)
        {
            _held.Enqueue((Needs, new GroupOutputs()));
        }

        return isSaved;
    }

    /// <summary>Begins the snapshot that outputs wait for. All commands since the last one share it.</summary>
    public void Save(GroupOutputs outputs)
    {
        int pause = snapshots.KeepsLog ? LaggardTicks : snapshots.Failure is null ? 0 : RetryTicks;
        if (!outputs.AppliesLater && IsUnsaved && (IsBusy || ShowsState(outputs)) && _sinceTaken >= pause
            && leadership.HasPassedStart(loop.AppliedRing.Applied) && snapshots.TakeNow(outputs) is null)
        {
            _sinceTaken = 0;
        }
    }

    /// <summary>Takes out of a turn's outputs what must wait, and puts in what has waited long enough.</summary>
    public void Filter(GroupOutputs outputs)
    {
        if (!snapshots.AwaitsJournal)
        {
            _durable = replica.Snapshot?.Slot ?? Slot.None;
        }

        if (ShowsState(outputs) && (IsBusy || Needs > _durable))
        {
            var held = new GroupOutputs();
            Move(outputs, held);
            _held.Enqueue((Needs, held));
        }

        while (_held.TryPeek(out (Slot Needs, GroupOutputs Outputs) oldest) && oldest.Needs <= _durable)
        {
            Invariant.Require(_durable <= loop.Taken, $"a snapshot of slot {_durable}, decided {loop.Taken}");
            Move(_held.Dequeue().Outputs, outputs);
        }

        if (IsBusy && !snapshots.IsUnderWay && (_sinceTaken > LaggardTicks || snapshots.Failure is not null))
        {
            Refer(outputs);
        }
    }

    /// <summary>No snapshot is to be expected, so the callers that wait are told that the outcome is unknown, and retry.</summary>
    public void Refer(GroupOutputs outputs)
    {
        for (int left = _held.Count; left > 0; left--)
        {
            (Slot needs, GroupOutputs held) = _held.Dequeue();
            outputs.Answers.AddRange(held.Answers.Select(answer => (answer.Ticket, Answer.LeadershipLost(answer.Ticket, leader: null))));
            held.Answers.Clear();
            if (ShowsState(held) || left == 1)
            {
                // The last one keeps the snapshot wanted.
                _held.Enqueue((needs, held));
            }
        }
    }

    private static bool ShowsState(GroupOutputs outputs) =>
        outputs.Answers.Exists(ShowsState) || HasWork(outputs) || outputs.Rings.Any(static ring => HasWork(ring.Value));

    private static bool HasWork(GroupOutputs outputs) =>
        outputs.Replies.Count + outputs.Calls.Count + outputs.Attempts.Count + outputs.CancelledAttempts.Count > 0;

    private static bool ShowsState((CallTicket Ticket, CallResult Result) answer) =>
        answer.Result.Status is not (CallStatus.NotLeader or CallStatus.NoQuorum or CallStatus.LeadershipLost or CallStatus.Overloaded);

    private static void Move(GroupOutputs from, GroupOutputs to)
    {
        to.Answers.AddRange(from.Answers.FindAll(ShowsState));
        from.Answers.RemoveAll(ShowsState);
        MoveWork(from, to);
        foreach ((int group, GroupOutputs ring) in from.Rings)
        {
            MoveWork(ring, to.Of(group));
        }
    }

    private static void MoveWork(GroupOutputs from, GroupOutputs to)
    {
        Move(from.Replies, to.Replies);
        Move(from.Calls, to.Calls);
        Move(from.Attempts, to.Attempts);
        Move(from.CancelledAttempts, to.CancelledAttempts);
    }

    private static void Move<T>(List<T> from, List<T> to)
    {
        to.AddRange(from);
        from.Clear();
    }
}
