using Dike.Inspection;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

// What a leader logs about attempts, so that its successors know it: their count and their heartbeats.
internal sealed partial class EffectSchedule
{
    /// <summary>How often the heartbeats of running attempts are saved.</summary>
    private const int PollMs = 1_000;

    private readonly LinkedList<Run> _running = [];
    private long _nextPollMs;

    /// <summary>Both clocks at the last poll, by which a report turns monotonic times into dates.</summary>
    private (long MonotonicMs, long UtcTicks) _polledAt;

    /// <summary>The entries that the job has yet to log.</summary>
    public List<AttemptCommand> Unlogged { get; } = [];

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

    /// <returns>Null unless it is an effect that this leader tries.</returns>
    public AttemptReport? Report(OutboxItem effect)
    {
        if (!_runs.TryGetValue(effect.Sequence, out Run? run) || run.Queue is not { Policy: var policy })
        {
            return null;
        }

        bool isWaiting = run is { Attempt: null, IsInLine: false } && !_table.Head.IsPaused;
        DateTimeOffset? giveUpAt = null;
        if (policy.GiveUpAfterMsOf(effect) is { } afterMs)
        {
            giveUpAt = run.GiveUpAtMs is { } atMs ? DateOf(atMs) : AttemptReport.TimeOf(effect.Since + (afterMs * TimeSpan.TicksPerMillisecond));
        }

        string? heartbeat = (run.Attempt?.Pulse.Last ?? run.Heartbeat) switch
        {
            (0, var cursor) => cursor,
            var (position, cursor) => FormattableString.Invariant($"{position} {cursor}").TrimEnd(),
        };
        return new AttemptReport(
            effect.EffectId,
            run.Attempts,
            policy.MaxAttemptsOf(effect),
            run.Attempt is not null,
            isWaiting ? DateOf(Math.Max(run.DueMs, _polledAt.MonotonicMs)) : null,
            giveUpAt,
            heartbeat is null ? null : OutboxTable.Shorten(heartbeat),
            run.Error);
    }

    private DateTimeOffset DateOf(long monotonicMs) =>
        AttemptReport.TimeOf(_polledAt.UtcTicks + ((monotonicMs - _polledAt.MonotonicMs) * TimeSpan.TicksPerMillisecond));

    /// <summary>Whether an effect with limited attempts can have another now. Otherwise this ends it.</summary>
    private bool MayCount(Run run, OutboxItem effect, int maxAttempts)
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

        return true;
    }

    /// <summary>A limited attempt was counted before it began.</summary>
    private void SaveCount(EffectAttempt failed)
    {
        if (failed.MaxAttempts == 0 && applier.Tables.Level >= FeatureLevels.SavedAttempts)
        {
            Unlogged.Add(new SaveAttempts(failed.Effect.Sequence, failed.Id, failed.Number));
        }
    }

    private void CollectHeartbeats(in Moment now)
    {
        if (now.MonotonicMs < _nextPollMs)
        {
            return;
        }

        _nextPollMs = now.MonotonicMs + PollMs;
        _polledAt = (now.MonotonicMs, now.UtcTicks);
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
        Unlogged.Add(new SaveHeartbeat(run.Sequence, run.Attempt.Id, last));
    }
}
