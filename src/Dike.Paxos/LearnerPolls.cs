namespace Dike.Paxos;

/// <summary>
/// Which learners keep up with a leader. A learner is caught up when it asks for what lies behind its goal, the slot that was decided when it asked before: it has taken in all there was. That counts
/// for one election timeout. So long a goal stays, too: a distant learner has several questions under way, and none could know of what was decided when the last one arrived.
/// Owned by <see cref="Leader"/>; starts anew with each epoch.
/// </summary>
internal sealed class LearnerPolls(Acceptor acceptor, PaxosOptions options)
{
    private readonly List<Poll> _polls = [];

    /// <summary>Whether no learner has asked lately: then there is nothing that time could change.</summary>
    public bool IsQuiet => _polls.Count == 0;

    public void OnLearn(ReplicaId from, Learn learn)
    {
        int index = _polls.FindIndex(poll => poll.Learner == from && poll.Incarnation == learn.Incarnation);
        Poll before = index < 0 ? new Poll(from, learn.Incarnation, acceptor.Decided, 0, options.ElectionTimeoutTicks, 0) : _polls[index];
        bool isReached = learn.After >= before.Goal;
        Poll poll = before with { TicksSinceCaughtUp = isReached ? 0 : before.TicksSinceCaughtUp, TicksSinceAsked = 0 };
        if (isReached || before.TicksOfGoal >= options.ElectionTimeoutTicks)
        {
            poll = poll with { Goal = acceptor.Decided, TicksOfGoal = 0 };
        }

        if (index < 0)
        {
            _polls.Add(poll);
        }
        else
        {
            _polls[index] = poll;
        }

        Invariant.Require(poll.Goal >= before.Goal, $"the goal is {poll.Goal}, and was {before.Goal}");
    }

    public bool IsCaughtUp(ReplicaId learner) => _polls.Exists(poll => poll.Learner == learner && IsCaughtUp(poll));

    public bool IsCaughtUp(ReplicaId learner, ulong incarnation) =>
        _polls.Exists(poll => poll.Learner == learner && poll.Incarnation == incarnation && IsCaughtUp(poll));

    /// <summary>One tick has passed. Who has not asked for two timeouts is forgotten.</summary>
    public void OnTick()
    {
        for (int index = _polls.Count - 1; index >= 0; index--)
        {
            Poll poll = _polls[index];
            _polls[index] = poll with { TicksOfGoal = poll.TicksOfGoal + 1, TicksSinceCaughtUp = poll.TicksSinceCaughtUp + 1, TicksSinceAsked = poll.TicksSinceAsked + 1 };
            if (poll.TicksSinceAsked >= 2 * options.ElectionTimeoutTicks)
            {
                _polls.RemoveAt(index);
            }
        }
    }

    private bool IsCaughtUp(Poll poll) => poll.TicksSinceCaughtUp < options.ElectionTimeoutTicks;

    private readonly record struct Poll(ReplicaId Learner, ulong Incarnation, Slot Goal, int TicksOfGoal, int TicksSinceCaughtUp, int TicksSinceAsked);
}
