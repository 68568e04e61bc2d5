using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Storage;

namespace Dike.Node.Replies;

/// <summary>Bounds how many attempts of each effect a node runs at once and how fast it starts them, across its groups. Thread-safe.</summary>
internal sealed class EffectRunner(
    EffectInvoker invoker, DikeNodeOptions options, ShardQueue queue, NodeTelemetry telemetry, CancellationToken stopping) : IEffectRunner, IWorkHost
{
    /// <summary>A host may be waiting for held work in a way that no group sees.</summary>
    private const int MaxHostStartMs = 30_000;

    /// <summary>Timers are about so coarse, so starts that are spaced more closely go together.</summary>
    private const int TimerGrainMs = 20;

    private readonly Lock _lock = new();
    private readonly NodePlatform _platform = options.Platform;
    private readonly long _createdMs = options.Platform.MonotonicMs;
    private readonly Dictionary<AttemptPolicy, Gate> _gates = [];
    private readonly HashSet<WorkAttempt> _waiting = [];
    private readonly Dictionary<WorkAttempt, TaskCompletionSource> _cancellations = [];
    private readonly Dictionary<WorkAttempt, TaskCompletionSource> _interruptions = [];
    private readonly Dictionary<WorkAttempt, TaskCompletionSource> _permits = [];

    public HostPhase Phase => options.HostPhase() switch
    {
        HostPhase.Starting when _platform.MonotonicMs - _createdMs > MaxHostStartMs => HostPhase.Running,
        var phase => phase,
    };

    public long DrainMs => (long)options.MaxStopDelay.TotalMilliseconds;

    public long StopByMs { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = long.MaxValue;

    public void Run(GroupId group, WorkAttempt attempt)
    {
        lock (_lock)
        {
            Gate gate = _gates.GetValueOrDefault(attempt.Policy) ?? (_gates[attempt.Policy] = new Gate(attempt.Policy));
            _waiting.Add(attempt);
            gate.Turns.Add((group, attempt.Key), (group, attempt));
            StartNext(gate);
        }
    }

    public void Cancel(WorkAttempt attempt)
    {
        lock (_lock)
        {
            _waiting.Remove(attempt);
            if (_cancellations.Remove(attempt, out TaskCompletionSource? cancellation))
            {
                // Elsewhere, because it runs the user's callbacks.
                _ = _platform.RunAsync(() => Task.FromResult(cancellation.TrySetResult()));
            }
        }
    }

    public bool TryRecall(WorkAttempt attempt)
    {
        lock (_lock)
        {
            return _waiting.Remove(attempt);
        }
    }

    public bool TryWithdraw(WorkAttempt attempt)
    {
        lock (_lock)
        {
            if (attempt.Phase is AttemptPhase.Waiting or AttemptPhase.Uncounted)
            {
                attempt.Phase = AttemptPhase.Withdrawn;
            }

            return attempt.Phase == AttemptPhase.Withdrawn;
        }
    }

    public void Permit(WorkAttempt attempt)
    {
        lock (_lock)
        {
            if (attempt.Phase == AttemptPhase.Uncounted && _permits.Remove(attempt, out TaskCompletionSource? permit))
            {
                attempt.Phase = AttemptPhase.Begun;

                // Elsewhere, because it starts the user's code.
                _ = _platform.RunAsync(() => Task.FromResult(permit.TrySetResult()));
            }
        }
    }

    public void MakeLast(WorkAttempt attempt, bool interrupts)
    {
        lock (_lock)
        {
            attempt.Phase = AttemptPhase.Last;
            if (interrupts && _interruptions.Remove(attempt, out TaskCompletionSource? interruption))
            {
                // Elsewhere, because it runs the user's callbacks.
                _ = _platform.RunAsync(() => Task.FromResult(interruption.TrySetResult()));
            }
        }
    }

    public long NextStartMs(AttemptPolicy policy)
    {
        lock (_lock)
        {
            return _gates.GetValueOrDefault(policy) is { IsAsleep: true, Turns.Taken: 0 } gate ? (long)gate.NextStartMs : 0;
        }
    }

    private void StartNext(Gate gate)
    {
        long nowMs = _platform.MonotonicMs;
        while (gate.NextStartMs <= nowMs && gate.Turns.TryTake(out (GroupId Group, WorkAttempt Attempt) next))
        {
            if (!_waiting.Remove(next.Attempt) || next.Attempt.Phase == AttemptPhase.Withdrawn)
            {
                gate.Turns.Release((next.Group, next.Attempt.Key));
                continue;
            }

            double spacingMs = next.Attempt.Policy.SpacingMs;
            gate.NextStartMs = Math.Max(gate.NextStartMs, nowMs - Math.Max(0, TimerGrainMs - spacingMs)) + spacingMs;
            var cancellation = new TaskCompletionSource();
            var interruption = new TaskCompletionSource();
            _cancellations.Add(next.Attempt, cancellation);
            _interruptions.Add(next.Attempt, interruption);
            next.Attempt.Phase = next.Attempt.MaxAttempts > 0 ? AttemptPhase.Uncounted : AttemptPhase.Begun;
            _ = _platform.RunAsync(() => RunAsync(gate, next.Group, next.Attempt, cancellation.Task, interruption.Task));
        }

        if (gate is { IsAsleep: false, Turns.HasWaiting: true } && gate.NextStartMs > nowMs && !stopping.IsCancellationRequested)
        {
            gate.IsAsleep = true;
            _ = WakeAsync(gate, TimeSpan.FromMilliseconds(Math.Min(int.MaxValue, Math.Ceiling(gate.NextStartMs - nowMs))));
        }
    }

    private async Task WakeAsync(Gate gate, TimeSpan wait)
    {
        await Task.Delay(wait, _platform.Time, stopping).ConfigureAwait(false);
        lock (_lock)
        {
            gate.IsAsleep = false;
            StartNext(gate);
        }
    }

    private async Task RunAsync(Gate gate, GroupId group, WorkAttempt attempt, Task cancelled, Task interrupted)
    {
        // The group must hear of the attempt even if the host's logger or a trace listener throws.
        AttemptOutcome? outcome = new("the node could not run it", IsFinal: false);
        try
        {
            // An attempt that the node refuses must not be counted.
            if (invoker.FindRefusal(attempt) is { } refusal)
            {
                outcome = refusal;
            }
            else if (attempt.MaxAttempts > 0 && !await IsPermittedAsync(group, (EffectAttempt)attempt, cancelled).ConfigureAwait(false))
            {
                outcome = null;
            }
            else
            {
                outcome = await invoker.TryAsync(attempt, telemetry.Find(group.Value), cancelled, interrupted).ConfigureAwait(false);
            }
        }
        finally
        {
            lock (_lock)
            {
                _cancellations.Remove(attempt);
                _interruptions.Remove(attempt);
                gate.Turns.Release((group, attempt.Key));
                StartNext(gate);
            }

            if (outcome is not null)
            {
                queue.Post(new EffectEnded(group, attempt, outcome));
            }
        }
    }

    /// <returns>False if the attempt is cancelled first, or the node stops.</returns>
    private async Task<bool> IsPermittedAsync(GroupId group, EffectAttempt attempt, Task cancelled)
    {
        var permit = new TaskCompletionSource();
        lock (_lock)
        {
            _permits.Add(attempt, permit);
        }

        queue.Post(new AttemptIsReady(group, attempt));
        Task answer = Task.WhenAny(permit.Task, cancelled).WaitAsync(stopping);
        await answer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            _permits.Remove(attempt);
        }

        return permit.Task.IsCompleted;
    }

    private sealed class Gate(AttemptPolicy policy)
    {
        public KeyTurns<(GroupId, string), (GroupId, WorkAttempt)> Turns { get; } = new(policy.MaxConcurrency);

        public double NextStartMs { get; set; } = double.MinValue;

        /// <summary>Whether a timer runs until <see cref="NextStartMs"/>.</summary>
        public bool IsAsleep { get; set; }
    }
}
