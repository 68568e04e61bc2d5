using System.Collections.Immutable;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>Feeds one consumer a batch at a time, while this replica leads. It runs ahead of the logged position. Not replicated.</summary>
internal sealed class ConsumerRun(ConsumerPolicy policy, Applier applier)
{
    private const int MaxBatchBytes = 4 << 20;

    private readonly EventLog _log = applier.Events;
    private ConsumerBatch? _attempt;
    private long _through;
    private long _logged;
    private long _dueMs;
    private int _batchSize = policy.MaxBatchSize;

    public ConsumerPolicy Policy => policy;

    /// <summary>The sequence up to which it has handled events.</summary>
    public long Through => _through;

    /// <summary>How often the next event has failed in a row.</summary>
    public int Failures { get; private set; }

    /// <summary>The last of those failures, or null.</summary>
    public string? Error { get; private set; }

    /// <summary>Whether a batch runs, or the position is yet to be logged.</summary>
    public bool IsUnderWay => _attempt is not null || _through > _logged;

    /// <summary>The entry that logs the position, or null.</summary>
    public Consumed? Unlogged => _through > _logged ? new(policy.Consumer, _through) : null;

    /// <summary>The monotonic time of its next step, or null if it has none.</summary>
    public long? NextDueMs => IsUnderWay ? 0 : HasWork(policy, applier) ? _dueMs : null;

    public static bool HasWork(ConsumerPolicy policy, Applier applier) => !applier.Outbox.Head.IsPaused
        && applier.Events.Find(policy.Consumer) is { State: DikeConsumerState.Running } logged && applier.Events.Retained.HasAfter(logged.Through);

    public void Logged() => _logged = _through;

    public void Advance(long nowMs, GroupOutputs outputs)
    {
        // The log is ahead when a term begins, and after an operator's skip.
        (long logged, bool hasWork) = (_log.Find(policy.Consumer)?.Through ?? 0, HasWork(policy, applier));
        if (logged > _through || !hasWork)
        {
            Stop(outputs);
            (_through, _logged, _dueMs, Failures, Error) = (Math.Max(_through, logged), Math.Max(_logged, logged), 0, 0, null);
        }

        if (hasWork && _attempt is null && _dueMs <= nowMs && _log.Retained.HasAfter(_through))
        {
            ImmutableArray<StoredEvent> events = EventReads.Take(_log.Retained.After(_through), _batchSize, MaxBatchBytes, out _);
            _attempt = new ConsumerBatch(policy, applier.Description.Ring, events) { Number = Failures + 1 };
            outputs.Attempts.Add(_attempt);
        }
    }

    public void Ended(ConsumerBatch attempt, AttemptOutcome outcome, in Moment now)
    {
        if (attempt != _attempt)
        {
            return;
        }

        Invariant.Require(attempt.Through > _through, $"a batch up to {attempt.Through} after {_through}");
        (_attempt, Error) = (null, outcome.Error);
        if (outcome.Error is null)
        {
            (_through, _batchSize, Failures) = (attempt.Through, Math.Min(policy.MaxBatchSize, 2 * _batchSize), 0);
        }
        else
        {
            // Starting again with one event gets as far as a poisonous one, and ends timeouts of batches that are too large.
            (_batchSize, _dueMs) = (1, now.MonotonicMs + policy.DelayMs(++Failures, now.Entropy));
            _dueMs = (now.MonotonicMs + outcome.RetryAfterMs) ?? _dueMs;
        }
    }

    public void Stop(GroupOutputs outputs)
    {
        if (_attempt is not null)
        {
            outputs.CancelledAttempts.Add(_attempt);
            _attempt = null;
        }
    }
}
