using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>Feeds one consumer a batch at a time, while this replica leads. It runs ahead of the logged position. Not replicated.</summary>
internal sealed class ConsumerRun(ConsumerPolicy policy, AppliedRing applier)
{
    /// <summary>Bounds the errors in one batch of the log.</summary>
    private const int MaxUnloggedLetters = 32;

    private readonly EventLog _log = applier.Events;
    private readonly BatchSize _size = new(policy);
    private readonly List<(long Sequence, string Error)> _parked = [];
    private readonly List<SystemCommand> _retried = [];
    private ConsumerPosition _at = new(policy.Consumer);
    private ConsumerBatch? _attempt;
    private bool _hasMoved;
    private long _lastRetry;
    private long _dueMs;

    public ConsumerPolicy Policy => policy;

    /// <summary>How often the next event has failed in a row.</summary>
    public int Failures { get; private set; }

    /// <summary>The last of those failures, or null.</summary>
    public string? Error { get; private set; }

    /// <summary>The sequence of the event that was alone in the last failed batch, or 0.</summary>
    public long Failing { get; private set; }

    /// <summary>Whether a batch runs, or the position is yet to be logged.</summary>
    public bool IsUnderWay => _attempt is not null || HasUnlogged;

    public bool HasUnlogged => _hasMoved || _retried.Count > 0;

    /// <summary>The entries that log the position, and the outcomes of retries.</summary>
    public SystemCommand[] ToEntries() => [.. _retried, new ConsumerProgress(_at, [.. _parked])];

    /// <summary>The monotonic time of its next step, or null if it has none.</summary>
    public long? NextDueMs => IsUnderWay ? 0 : HasWork(policy, applier) ? _dueMs : null;

    public static bool HasWork(ConsumerPolicy policy, AppliedRing applier) => !applier.Outbox.Head.IsPaused
        && applier.Events.Find(policy.Consumer) is { State: DikeConsumerState.Running } logged && IsBehind(logged, applier)
        && !policy.IsHeldAt(logged, applier.Events);

    /// <summary>Whether events, states or retries wait for a consumer.</summary>
    public static bool IsBehind(ConsumerPosition position, AppliedRing applier) => applier.Events.Retained.HasAfter(position.Through)
        || position.StatesAfter is not null || applier.Outbox.DeadLetters.Parked?.NextRetry(position.Name, 0) > 0;

    public void Logged()
    {
        _hasMoved = false;
        _parked.Clear();
        _retried.Clear();
    }

    public void Advance(long nowMs, GroupOutputs outputs)
    {
        // The log is ahead when a term begins, and after an operator's skip. A rewind voids what is not logged.
        ConsumerPosition logged = _log.Find(policy.Consumer) ?? _at;
        bool isOvertaken = logged.Generation != _at.Generation || logged.Through > _at.Through;
        bool hasWork = HasWork(policy, applier);
        if (isOvertaken)
        {
            _at = logged;
            _parked.Clear();
        }

        if (isOvertaken || !hasWork)
        {
            Stop(outputs);
            ClearFailures();
        }

        if (hasWork && _attempt is null && _parked.Count + _retried.Count < MaxUnloggedLetters && NextBatch(nowMs) is { } next)
        {
            _attempt = next;
            outputs.Attempts.Add(next);
        }
    }

    public void Ended(ConsumerBatch attempt, AttemptOutcome outcome, in Moment now)
    {
        if (attempt != _attempt)
        {
            return;
        }

        _attempt = null;
        if (attempt.Letter != 0)
        {
            _lastRetry = attempt.Letter;
            _retried.Add(outcome.Error is { } error ? new GiveUp(attempt.Letter, error) : new Acknowledge([attempt.Letter]));
        }
        else if (outcome.Error is null)
        {
            _size.Succeeded(attempt.Page.Count, outcome.Elapsed);
            Pass(attempt.Page);
        }
        else if (attempt.Parks)
        {
            _parked.Add((attempt.Page.First.Sequence, outcome.Error));
            Pass(attempt.Page);
        }
        else if (attempt is { HasBadEvent: true, Page.Count: > 1 })
        {
            // The sink is up, so the search for the bad event needs no pause.
            _size.Failed();
        }
        else
        {
            _size.Failed();
            Error = outcome.Error;
            Failing = attempt.Page.IsOneEvent ? attempt.Page.First.Sequence : 0;
            _dueMs = now.MonotonicMs + policy.DelayMs(++Failures, now.Entropy);

            // An operator can skip only the logged position's next event. The entry also notes a gap before a skip could hide it.
            if (Failing > _at.Through + 1 && (_at.StatesAfter is not null || _at.Through < _log.Trimmed))
            {
                _at = _at with { Through = Failing - 1 };
                _hasMoved = true;
            }
        }

        _dueMs = outcome.RetryAtMs ?? _dueMs;
    }

    public void Stop(GroupOutputs outputs)
    {
        if (_attempt is not null)
        {
            outputs.CancelledAttempts.Add(_attempt);
            _attempt = null;
        }
    }

    private ConsumerBatch? NextBatch(long nowMs)
    {
        if (_dueMs > nowMs)
        {
            return null;
        }

        ItemList letters = applier.Outbox.DeadLetters;
        if (letters.Parked?.NextRetry(policy.Consumer, _lastRetry) is > 0 and long letter)
        {
            var alone = new ConsumerPage([ParkedEvents.ToEvent(letters.Find(letter)!)], [], _at);
            return new(policy, applier.Description.Ring, applier.Type, alone) { Number = 1, Letter = letter };
        }

        if (_at.StatesAfter is null && !_log.Retained.HasAfter(_at.Through))
        {
            return null;
        }

        var page = ConsumerPage.After(_at, _size.Next, applier);
        if (page.Count == 0)
        {
            Pass(page);
            return null;
        }

        return new(policy, applier.Description.Ring, applier.Type, page) { Number = Failures + 1 };
    }

    private void Pass(ConsumerPage page)
    {
        Invariant.Require(page.End.Generation == _at.Generation && page.End.Through >= _at.Through, $"a batch up to {page.End} after {_at}");
        _at = page.End;
        _hasMoved = true;
        ClearFailures();
    }

    private void ClearFailures()
    {
        _dueMs = 0;
        Failures = 0;
        Error = null;
    }
}
