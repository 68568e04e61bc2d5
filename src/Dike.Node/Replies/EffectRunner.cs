using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Storage;

namespace Dike.Node.Replies;

/// <summary>Bounds how many attempts of each effect a node runs at once, across its groups. Thread-safe.</summary>
internal sealed class EffectRunner(EffectInvoker invoker, NodePlatform platform, ShardQueue queue, NodeTelemetry telemetry) : IEffectRunner
{
    private readonly Lock _lock = new();
    private readonly Dictionary<AttemptPolicy, Gate> _gates = [];
    private readonly Dictionary<WorkAttempt, TaskCompletionSource> _cancellations = [];

    public void Run(GroupId group, WorkAttempt attempt)
    {
        lock (_lock)
        {
            Gate gate = _gates.GetValueOrDefault(attempt.Policy) ?? (_gates[attempt.Policy] = new Gate { Free = attempt.Policy.MaxConcurrency });
            _cancellations[attempt] = new TaskCompletionSource();
            gate.Waiting.Enqueue((group, attempt));
            StartNext(gate);
        }
    }

    public void Cancel(WorkAttempt attempt)
    {
        lock (_lock)
        {
            if (_cancellations.Remove(attempt, out TaskCompletionSource? cancellation))
            {
                // Elsewhere, because it runs the user's callbacks.
                _ = platform.RunAsync(() => Task.FromResult(cancellation.TrySetResult()));
            }
        }
    }

    private void StartNext(Gate gate)
    {
        while (gate.Free > 0 && gate.Waiting.TryDequeue(out (GroupId Group, WorkAttempt Attempt) next))
        {
            if (_cancellations.TryGetValue(next.Attempt, out TaskCompletionSource? cancellation))
            {
                gate.Free--;
                _ = platform.RunAsync(() => RunAsync(gate, next.Group, next.Attempt, cancellation.Task));
            }
        }
    }

    private async Task RunAsync(Gate gate, GroupId group, WorkAttempt attempt, Task cancelled)
    {
        // The group must hear of the attempt even if the host's logger or a trace listener throws.
        AttemptOutcome? outcome = new("the node could not run it", IsFinal: false);
        try
        {
            outcome = await invoker.TryAsync(attempt, telemetry.Find(group.Value)?.Activity, cancelled).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                _cancellations.Remove(attempt);
                gate.Free++;
                StartNext(gate);
            }

            if (outcome is not null)
            {
                queue.Post(new EffectEnded(group, attempt, outcome));
            }
        }
    }

    private sealed class Gate
    {
        public Queue<(GroupId Group, WorkAttempt Attempt)> Waiting { get; } = new();

        public int Free { get; set; }
    }
}
