using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>
/// What a leader does for one feature. Nothing of a job is replicated and all of it may be repeated, so a new leader starts over from the
/// applied state. Every replica has all jobs, and a job checks for itself whether its replica leads.
/// </summary>
internal abstract class LeaderJob
{
    /// <summary>Whether it needs ticks.</summary>
    public virtual bool IsBusy => false;

    /// <summary>Whether an attempt has ended that the log does not show yet, so that another leader would repeat it.</summary>
    public virtual bool HasUnlogged => false;

    /// <summary>Whether it is going to be due, although nobody calls and the group has no timer.</summary>
    public virtual bool IsWaiting => false;

    /// <summary>Whether time has made a command due, so that the group needs a turn although nobody calls.</summary>
    public virtual bool IsDue(in Moment now) => false;

    /// <summary>What needs an operator, with the remedy, for status and the log; or null.</summary>
    public virtual string? FindWarning(long utcTicks) => null;

    /// <summary>Notices a change of leader. Called in every turn, before anything is proposed.</summary>
    public virtual void Follow(in Moment now, GroupOutputs outputs)
    {
    }

    /// <summary>Adds the entries that go before all others, so that a stream of transactions cannot keep them from their keys.</summary>
    public virtual void AddDue(in Moment now, GroupOutputs outputs)
    {
    }

    /// <summary>Starts what is due. Called after the turn's commands are proposed, unless a deploy or a stop holds the log.</summary>
    /// <returns>Whether it has proposed something.</returns>
    public virtual bool Advance(in Moment now, GroupOutputs outputs) => false;

    /// <summary>One of <see cref="GroupOutputs.Calls"/> has ended, perhaps another job's or of an earlier term.</summary>
    public virtual void Answered(GroupCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
    }

    /// <summary>One of <see cref="GroupOutputs.Attempts"/> has ended, perhaps another job's or of an earlier term.</summary>
    public virtual void Ended(WorkAttempt attempt, AttemptOutcome outcome, in Moment now, GroupOutputs outputs)
    {
    }

    /// <summary>Cancels its attempts, because the replica halts or no longer leads.</summary>
    public virtual void Stop(GroupOutputs outputs)
    {
    }
}
