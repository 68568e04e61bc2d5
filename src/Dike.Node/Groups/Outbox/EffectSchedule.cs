using System.Diagnostics;
using System.Runtime.CompilerServices;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>When a leader tries which effect. Each method has its own queue, so a service that hangs delays no other. Not replicated.</summary>
/// <remarks>No other schedule has seen the effects that commands leave after the slot <c>ownAfter</c>.</remarks>
internal sealed partial class EffectSchedule(AppliedRing applier, Leadership leadership, HostHold hold, GroupOptions options, long ownAfter)
{
    /// <summary>How long an effect is retried whose time an outage has used up. With all of it anew, deploys could keep it forever.</summary>
    private const long MaxGraceMs = 5 * TimeSpan.MillisecondsPerMinute;

    private readonly OutboxTable _table = applier.Outbox;
    private readonly MethodQueue[] _queues = [.. applier.Type.Effects.Select(policy => new MethodQueue(policy))];
    private readonly SortedDictionary<long, Run> _runs = [];
    private readonly SortedDictionary<string, List<Run>> _heldForHost = new(StringComparer.Ordinal);
    private long _queuedThrough;
    private int _failing;

    /// <summary>The last failure, while some effect waits for a retry; otherwise null.</summary>
    public string? Error { get => _failing > 0 ? field : null; private set; }

    /// <summary>The effects that have ended since the job last cleared this list.</summary>
    public List<EffectEnd> Ends { get; } = [];

    /// <summary>The monotonic time of the next attempt: 0 while one runs, and null if none will.</summary>
    public long? NextDueMs => _table.Head.IsPaused ? null
        : _queues.Min(queue => queue.Ready.Taken > 0 ? options.Work?.NextStartMs(queue.Policy) ?? 0
            : queue.Ready.HasWaiting ? 0
            : queue.Due.TryPeek(out Run? run, out _) ? run.DueMs : (long?)null);

    public (int Attempts, string? Error) Describe(OutboxItem effect) =>
        _runs.TryGetValue(effect.Sequence, out Run? run) ? (run.Attempts, run.Error) : default;

    public void Advance(in Moment now, GroupOutputs outputs)
    {
        foreach (OutboxItem effect in _table.Effects.MayHaveAfter(_queuedThrough) ? _table.Effects.After(_queuedThrough) : [])
        {
            Add(effect, now.MonotonicMs);
            if (effect.Stop != EffectStop.None)
            {
                FollowStop(effect.Sequence, outputs);
            }
        }

        if (_heldForHost.Count > 0)
        {
            ReleaseHeld(now.MonotonicMs);
        }

        CollectHeartbeats(now);
        foreach (MethodQueue queue in _table.Head.IsPaused ? [] : _queues)
        {
            while (queue.Due.TryPeek(out Run? run, out _) && run.DueMs <= now.MonotonicMs)
            {
                run.IsInLine = true;
                queue.Ready.Add(run.Key, queue.Due.Dequeue());
            }

            while (queue.Ready.TryTake(out Run? run))
            {
                Start(run, queue, now, outputs);
            }
        }
    }

    public void Ended(EffectAttempt attempt, AttemptOutcome outcome, in Moment now)
    {
        if (!_runs.TryGetValue(attempt.Effect.Sequence, out Run? run) || run.Attempt != attempt)
        {
            return;
        }

        run.HasBegun = true;
        Release(run, savesHeartbeat: !outcome.IsFinal || outcome is { Error: not null, Result: null });
        if (run.IsStopped && !outcome.IsFinal)
        {
            outcome = FinalOutcomes.OfFailure(attempt.Policy, attempt.Id, outcome.Error!, mayHaveHappened: true);
        }

        if (outcome.IsFinal)
        {
            End(run, attempt.Effect, outcome);
            return;
        }

        Fail(run, $"{attempt.Policy.Name}: {outcome.Error}");
        SaveCount(attempt);
        run.GiveUpAtMs = outcome.GiveUpAtMs == long.MaxValue ? null : outcome.GiveUpAtMs ?? run.GiveUpAtMs;

        // An attempt that the node could not start is never the last, and must not be repeated without a pause.
        long giveUpAtMs = outcome.GiveUpAtMs ?? attempt.GiveUpAtMs;
        long latestMs = giveUpAtMs > now.MonotonicMs ? giveUpAtMs : now.MonotonicMs + TimeSpan.MillisecondsPerSecond;
        long usualMs = Math.Min(latestMs, now.MonotonicMs + attempt.Policy.DelayMs(run.Attempts, now.Entropy ^ (ulong)run.Sequence));
        Enqueue(run, outcome.RetryAtMs ?? usualMs);
    }

    /// <summary>Follows an operator's order.</summary>
    public void Recheck(bool retriesNow, GroupOutputs outputs)
    {
        Array.ForEach(_queues, queue => queue.Due.Clear());
        foreach (Run run in _runs.Values.ToArray())
        {
            bool isGone = _table.Effects.Find(run.Sequence) is null;
            if (isGone || _table.Head.IsPaused)
            {
                Cancel(run, outputs);
                run.GiveUpAtMs = null;
            }

            if (isGone)
            {
                Remove(run);
            }
            else if (run.IsStopped)
            {
                FollowStop(run.Sequence, outputs);
            }
            else if (run.Attempt is null && !run.IsInLine)
            {
                Enqueue(run, retriesNow ? 0 : run.DueMs);
            }
        }
    }

    /// <summary>Ends the attempts of an effect that its key has cancelled.</summary>
    public void Drop(long sequence, GroupOutputs outputs)
    {
        if (_runs.TryGetValue(sequence, out Run? run))
        {
            Cancel(run, outputs);
            Remove(run);
        }
    }

    /// <summary>Ends an effect that its key has stopped, unless an attempt runs. That one is then the last.</summary>
    public void FollowStop(long sequence, GroupOutputs outputs)
    {
        if (!_runs.TryGetValue(sequence, out Run? run) || run.Queue is not { } queue || _table.Effects.Find(sequence) is not { } effect)
        {
            return;
        }

        Invariant.Require(effect.Stop != EffectStop.None, $"effect {sequence} is not stopped");
        run.IsStopped = true;
        if (run.Attempt is { } attempt && !TryWithdraw(attempt))
        {
            // An attempt with heartbeats can run for days, so no cancel waits for its end.
            options.Work?.MakeLast(attempt, interrupts: effect.Stop == EffectStop.Attempt || queue.Policy.HeartbeatTimeout is not null);
            return;
        }

        Cancel(run, outputs);

        // In a restored group, the old cluster may have run even a new effect under the same id.
        bool isUntried = !run.HasBegun && effect.LeftAtSlot > ownAfter && applier.Tables.Restore.Id == 0;

        // Without a result command it just goes, because a dead letter would ask an operator to retry it.
        End(run, effect, queue.Policy.Handler.Result is null
            ? new AttemptOutcome(null, IsFinal: true)
            : FinalOutcomes.OfFailure(queue.Policy, effect.EffectId, EffectErrors.Stopped, mayHaveHappened: !isUntried));
    }

    public void Stop(GroupOutputs outputs)
    {
        foreach (Run run in _runs.Values)
        {
            Cancel(run, outputs);
        }
    }

    private static void Enqueue(Run run, long dueMs) => run.Queue?.Due.Enqueue(run, (run.DueMs = dueMs, run.Sequence));

    private void Cancel(Run run, GroupOutputs outputs)
    {
        if (run.Attempt is { } attempt)
        {
            outputs.CancelledAttempts.Add(attempt);
            run.HasBegun |= !TryWithdraw(attempt);
            Release(run, savesHeartbeat: true);
        }
    }

    private void Release(Run run, bool savesHeartbeat)
    {
        if (savesHeartbeat)
        {
            TakeHeartbeat(run);
        }

        _running.Remove(run.Place!);
        run.Place = null;
        run.Attempt = null;
        run.Count = null;
        run.Queue!.Ready.Release(run.Key);
    }

    private bool TryWithdraw(EffectAttempt attempt) => options.Work?.TryWithdraw(attempt) == true;

    private void Add(OutboxItem effect, long nowMs)
    {
        MethodQueue? queue = Array.Find(_queues, one => one.Policy.Handler.Method.Tag == effect.Method);
        var run = new Run(effect.Sequence, effect.Key, queue, options.Telemetry?.BoxedTraceOf(applier.Description.Group.Value, effect.Origin));
        run.Heartbeat = effect.Control?.Heartbeat ?? default;
        run.Attempts = effect.Control?.Attempts ?? 0;
        _runs.Add(_queuedThrough = effect.Sequence, run);
        if (hold.Holds(effect))
        {
            run.IsInLine = true;
            _heldForHost.TryAdd(run.Key, []);
            _heldForHost[run.Key].Add(run);
        }
        else
        {
            Enqueue(run, nowMs);
        }

        if (queue is null)
        {
            Fail(run, $"This build of {applier.Contract.Name} has no effect with the number {effect.Method:x8}. Deploy one that has, or discard it.");
        }
    }

    private void ReleaseHeld(long nowMs)
    {
        foreach (string key in hold.Phase == HostPhase.Starting ? hold.AwaitedKeys : [.. _heldForHost.Keys])
        {
            foreach (Run run in _heldForHost.Remove(key, out List<Run>? runs) ? runs : [])
            {
                run.IsInLine = false;
                Enqueue(run, nowMs);
            }
        }
    }

    private void Start(Run run, MethodQueue queue, in Moment now, GroupOutputs outputs)
    {
        run.IsInLine = false;

        // The result of an earlier leader's attempt may have arrived. A stopped effect may still have stood in line.
        if (run.IsStopped || _table.Effects.Find(run.Sequence) is not { } effect)
        {
            queue.Ready.Release(run.Key);
            Remove(run);
            return;
        }

        Invariant.Require(effect.Stop == EffectStop.None, $"effect {run.Sequence} is tried after its stop");
        int maxAttempts = queue.Policy.MaxAttemptsOf(effect);
        if (maxAttempts > 0 && !MayCount(run, effect, maxAttempts))
        {
            queue.Ready.Release(run.Key);
            return;
        }

        long? giveUpAfterMs = queue.Policy.GiveUpAfterMsOf(effect);
        run.Place = _running.AddLast(run);
        long ageMs = (Math.Max(applier.LogTime, now.UtcTicks) - effect.Since) / TimeSpan.TicksPerMillisecond;
        outputs.Attempts.Add(run.Attempt = new EffectAttempt(queue.Policy, effect)
        {
            Number = ++run.Attempts,
            MaxAttempts = maxAttempts,
            OwnTimeout = effect.Control?.Options.Timeout,
            Pulse = new EffectPulse(run.Heartbeat),

            // What cuts a leader off from its peers may cut it off from the service too.
            GiveUpAtMs = (leadership.IsCutOff ? null : run.GiveUpAtMs ?? (now.MonotonicMs + giveUpAfterMs - ageMs)) ?? long.MaxValue,
            GraceMs = run.GiveUpAtMs is null ? Math.Min(giveUpAfterMs ?? 0, MaxGraceMs) : null,
            MayFailCertainly = applier.Tables.Level >= FeatureLevels.CertainFailures,
            FailsIfUnstored = applier.Tables.Level >= FeatureLevels.HeardRefusals
                && queue.Policy.Handler.Result is { } result && WorkflowRefusals.Continues(result.Name, applier.Type),
            Trace = run.Trace?.Value,
        });
    }

    private void End(Run run, OutboxItem effect, AttemptOutcome outcome)
    {
        Remove(run);
        Ends.Add(new EffectEnd(run.Queue!.Policy, effect, outcome, run.Trace?.Value));
    }

    private void Fail(Run run, string error)
    {
        // The effects that wait for one service share one string.
        _failing += run.Error is null ? 1 : 0;
        run.Error = Error = error == Error ? Error : error;
    }

    private void Remove(Run run)
    {
        if (_runs.Remove(run.Sequence) && run.Error is not null)
        {
            _failing--;
        }
    }

    private sealed class MethodQueue(EffectPolicy policy)
    {
        public EffectPolicy Policy => policy;

        public PriorityQueue<Run, (long DueMs, long Sequence)> Due { get; } = new();

        public KeyTurns<string, Run> Ready { get; } = new(policy.MaxConcurrency);
    }

    private sealed record Run(long Sequence, string Key, MethodQueue? Queue, StrongBox<ActivityContext>? Trace)
    {
        public long DueMs { get; set; }

        /// <summary>Whether it waits for the host or for a place, and not for its time.</summary>
        public bool IsInLine { get; set; }

        /// <summary>Null until it has failed under this leader, and again after a pause or a lost quorum.</summary>
        public long? GiveUpAtMs { get; set; }

        public bool IsStopped { get; set; }

        /// <summary>Whether the node has begun an attempt that is over by now.</summary>
        public bool HasBegun { get; set; }

        public int Attempts { get; set; }

        public string? Error { get; set; }

        public EffectAttempt? Attempt { get; set; }

        /// <summary>Its node in <see cref="_running"/>, while it has an attempt.</summary>
        public LinkedListNode<Run>? Place { get; set; }

        /// <summary>The entry for which its attempt waits, or null.</summary>
        public CountAttempt? Count { get; set; }

        /// <summary>The newest that the schedule has taken from an attempt, or else the stored one.</summary>
        public DikeHeartbeat Heartbeat { get; set; }
    }
}
