using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

// What a leader logs about attempts, so that its successors know it: their count, if it is limited, and their heartbeats.
internal sealed partial class EffectSchedule
{
    /// <summary>How often the heartbeats of running attempts are saved, and how often an effect looks whether its level has come.</summary>
    private const int PollMs = 1_000;

    private readonly LinkedList<Run> _running = [];
    private long _nextPollMs;

    /// <summary>The entries that the job has yet to log.</summary>
    public List<AttemptCommand> Unlogged { get; } = [];

    /// <summary>An idle group has not logged the level yet. These entries mean the same at any, so the cluster's level is enough.</summary>
    private bool MayLog => Math.Max(applier.Tables.Level, options.ClusterLevel()) >= FeatureLevels.EffectControl;

    /// <summary>Logs an attempt that has got its place on the node. Any earlier, a handover would use up attempts that only stood in line.</summary>
    public void Count(EffectAttempt attempt, in Moment now)
    {
        if (_runs.TryGetValue(attempt.Effect.Sequence, out Run? run) && run.Attempt == attempt)
        {
            Invariant.Require(attempt.Number <= attempt.MaxAttempts, $"effect {run.Sequence} has attempt {attempt.Number} of {attempt.MaxAttempts}");
            run.Count = new CountAttempt(run.Sequence, attempt.Id, attempt.Number, now.Entropy);
            Unlogged.Add(run.Count);
        }
    }

    /// <summary>Lets the attempt begin that waits for an applied entry. If another entry has taken its number, it asks for the next.</summary>
    public void FollowCount(CountAttempt count, bool isGranted, GroupOutputs outputs)
    {
        if (!_runs.TryGetValue(count.Sequence, out Run? run) || run.Count != count)
        {
            return;
        }

        run.Count = null;
        if (isGranted)
        {
            options.Work?.Permit(run.Attempt!);
            return;
        }

        Cancel(run, outputs);
        Enqueue(run, 0);
    }

    /// <summary>Whether an effect with limited attempts can have another now. Otherwise this ends it, or lets it wait.</summary>
    private bool MayCount(Run run, OutboxItem effect, int maxAttempts, in Moment now)
    {
        EffectPolicy policy = run.Queue!.Policy;
        run.Attempts = effect.Control?.Attempts ?? 0;
        if (run.Attempts >= maxAttempts)
        {
            // A last attempt that ends under its leader is final. So this one was cut off, or a deploy has lowered the limit.
            string error = FormattableString.Invariant($"It has used {run.Attempts} of {maxAttempts} attempts, and the last has left no outcome.");
            End(run, effect, FinalOutcomes.OfFailure(policy, effect.EffectId, error, mayHaveHappened: true));
            return false;
        }

        if (!MayLog)
        {
            Fail(run, $"{policy.Name}: it waits, because MaxAttempts needs feature level 7. 'dike status' shows which node holds that back.");
            Enqueue(run, now.MonotonicMs + PollMs);
            return false;
        }

        return true;
    }

    private void CollectHeartbeats(in Moment now)
    {
        if (now.MonotonicMs < _nextPollMs)
        {
            return;
        }

        _nextPollMs = now.MonotonicMs + PollMs;
        foreach (Run run in _running)
        {
            TakeHeartbeat(run);
        }
    }

    private void TakeHeartbeat(Run run)
    {
        DikeHeartbeat last = run.Attempt!.Pulse.Last;
        if (last == run.Heartbeat)
        {
            return;
        }

        run.Heartbeat = last;
        if (MayLog)
        {
            Unlogged.Add(new SaveHeartbeat(run.Sequence, run.Attempt.Id, last));
        }
    }
}
