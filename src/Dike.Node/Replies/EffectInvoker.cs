using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Dike.Client;
using Dike.Inspection;
using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Wire;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Replies;

/// <summary>Runs one attempt of an effect, in a scope of the host's services and within its timeout. Thread-safe.</summary>
internal sealed class EffectInvoker(DikeNodeOptions options, ILoggerFactory loggers, ILogger logger, CancellationToken stopping)
{
    /// <summary>An attempt that ignores its token frees its place at the timeout, but keeps its scope and perhaps a thread.</summary>
    private const int MaxAbandoned = 256;

    private const long MaxRetryAfterMs = 365 * TimeSpan.MillisecondsPerDay;

    private static readonly Histogram<double> Duration = Instrumentation.Duration("dike.effect.duration", "One attempt of an effect.");

    private readonly IServiceProvider _services = options.Services ?? ReplyRunner.NoServices.Instance;
    private readonly NodePlatform _platform = options.Platform;
    private readonly BreakpointWatch? _breakpoints = options.Breakpoints;
    private readonly ConcurrentDictionary<(AttemptPolicy, Type, bool), long> _nextLineMs = new();
    private readonly ConcurrentDictionary<AttemptPolicy, ImmutableList<string>> _abandoned = new();

    private int MaxResultBytes => options.Limits.MaxCommandBytes / 2;

    /// <summary>The outcome of an attempt that must not run now, or null.</summary>
    public AttemptOutcome? FindRefusal(WorkAttempt attempt)
    {
        // A key's own count twice, so that one key cannot use up the limit of all.
        if (_abandoned.TryGetValue(attempt.Policy, out ImmutableList<string>? keys) && keys.Count + keys.Count(attempt.Key.Equals) >= MaxAbandoned)
        {
            return new AttemptOutcome($"{keys.Count} attempts still run after their timeout. Pass effect.CancellationToken on.", IsFinal: false);
        }

        return null;
    }

    /// <returns>Null if the attempt was cancelled, or the node stops. An interrupted attempt only has its token cancelled.</returns>
    public async Task<AttemptOutcome?> TryAsync(WorkAttempt attempt, GroupTelemetry? group, Task cancelled, Task interrupted)
    {
        if (cancelled.IsCompleted || stopping.IsCancellationRequested)
        {
            return null;
        }

        // The attempt that made room for this one has left its span behind.
        Activity.Current = null;
        TagList tags = [new(Instrumentation.NodeTag, options.Node.Name), new("dike.effect", attempt.Policy.Name)];
        using Activity? span = attempt is ConsumerBatch { Page: var page, Policy: var consumer } && Instrumentation.Source.HasListeners()
            ? group?.StartBatch(consumer.Name, consumer.Consumer, page.Count, page.Events.Select(one => one.Sequence))
            : Instrumentation.Continue($"effect {attempt.Policy.Name}", attempt.Trace, tags);
        long startMs = _platform.MonotonicMs;
        long start = _platform.Time.GetTimestamp();
        (Task? done, Exception? error) = await InvokeInTimeAsync(attempt, cancelled, interrupted).ConfigureAwait(false);
        if (error is null && attempt is { Phase: not AttemptPhase.Last, MaxAttempts: 0 } && options.RepeatsEffect?.Invoke() == true)
        {
            (done, error) = await InvokeInTimeAsync(attempt, cancelled, interrupted).ConfigureAwait(false);
        }

        if (cancelled.IsCompleted || stopping.IsCancellationRequested)
        {
            return null;
        }

        if (error is not null)
        {
            Instrumentation.SetError(span, error.GetType().FullName);
            tags.Add(Instrumentation.ErrorTag, error.GetType().FullName);
            group?.Activity.Exceptions.Add(attempt.Policy.Method.Name, attempt is EffectAttempt ? attempt.Key : "", error);
        }

        HandlerKind kind = attempt is EffectAttempt ? HandlerKind.Effect : HandlerKind.Consumer;
        group?.Activity.Count(attempt.Policy.Method, kind, null, error is null ? CallStatus.Done : CallStatus.Failed, start);
        Duration.Record(_platform.Time.GetElapsedTime(start).TotalSeconds, tags);
        if (error is not null)
        {
            return Fail(attempt, error, startMs);
        }

        return attempt is EffectAttempt effect
            ? FinalOutcomes.OfSuccess(effect, () => effect.Policy.Handler.EncodeSuccess(effect.Id, done!), MaxResultBytes)
            : new AttemptOutcome(null, IsFinal: true) { Elapsed = _platform.Time.GetElapsedTime(start) };
    }

    private async Task<(Task? Done, Exception? Error)> InvokeInTimeAsync(WorkAttempt attempt, Task cancelled, Task interrupted)
    {
        using var source = new CancellationTokenSource();
        CancellationToken token = source.Token;
        (Task? Done, Exception? Error) outcome = default;
        bool isForgiven = _breakpoints is not null && !attempt.Policy.IsTimeoutSet && attempt.OwnTimeout is null;
        LinkedListNode<(string, long)>? running = _breakpoints?.Enter(attempt.Policy.Name, _platform.MonotonicMs);

        using HeartbeatMonitor? monitor = HeartbeatMonitor.Start(attempt, _platform.Time);

        // A task of its own, so that the timeout also holds for an effect that blocks, or ignores its token.
        Task body = _platform.RunEffectAsync(async () => outcome = await InvokeAsync(attempt, token).ConfigureAwait(true), token);
        TimeSpan limit = isForgiven ? ClientSettings.LongestPause : attempt.OwnTimeout ?? attempt.Policy.Timeout;
        Task end = monitor is null ? Task.WhenAny(body, cancelled) : Task.WhenAny(body, cancelled, monitor.Silence);
        Task wait = end.WaitAsync(limit, _platform.Time, stopping);
        Exception? inCallback = null;
        if (await Task.WhenAny(wait, interrupted).ConfigureAwait(false) != wait)
        {
            inCallback = Cancel(source);
        }

        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _breakpoints?.Leave(running!);
        if (body.IsCompleted)
        {
            return outcome;
        }

        _ = CountAsAbandonedAsync(attempt.Policy, attempt.Key, body);
        inCallback ??= Cancel(source);
        if (monitor is { Silence.IsCompleted: true })
        {
            return (null, new TimeoutException($"The attempt sent no heartbeat for {attempt.Policy.Options.HeartbeatTimeout}.", inCallback));
        }

        string timeout = isForgiven ? $"{ClientSettings.LongestPause.TotalMinutes}m" : attempt.OwnTimeout?.ToString() ?? attempt.Policy.TimeoutText;
        return (null, new TimeoutException($"The attempt did not end within {timeout}.", inCallback));
    }

    private async Task CountAsAbandonedAsync(AttemptPolicy effect, string key, Task body)
    {
        _abandoned.AddOrUpdate(effect, _ => [key], (_, keys) => keys.Add(key));
        await body.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _abandoned.AddOrUpdate(effect, _ => [], (_, keys) => keys.Remove(key));
    }

    private static AggregateException? Cancel(CancellationTokenSource source)
    {
        try
        {
            source.Cancel();
            return null;
        }
        catch (AggregateException error)
        {
            return error;
        }
    }

    /// <summary>Its awaits keep the synchronization context, by which a virtual node holds the attempt on its thread.</summary>
    private async Task<(Task? Done, Exception? Error)> InvokeAsync(WorkAttempt attempt, CancellationToken token)
    {
        try
        {
            AsyncServiceScope? scope = _services.GetService<IServiceScopeFactory>()?.CreateAsyncScope();
            try
            {
                ILogger own = loggers.CreateLogger(attempt.Policy.Machine.Name);
                EffectPulse pulse = (attempt as EffectAttempt)?.Pulse ?? new(default);
                var context = new EffectContext(scope?.ServiceProvider ?? _services, attempt.Id, attempt.Key, attempt.Number, own, pulse, token);
                Task task = attempt is EffectAttempt effect
                    ? effect.Policy.Handler.InvokeAsync(effect.Effect.Arguments.Span, context)
                    : ConsumeAsync((ConsumerBatch)attempt, context);
                await task.ConfigureAwait(true);
                return (task, null);
            }
            finally
            {
                if (scope is { } opened)
                {
                    await opened.DisposeAsync().ConfigureAwait(true);
                }
            }
        }
#pragma warning disable CA1031 // User code may throw anything, and it is the outcome of the attempt.
        catch (Exception error)
#pragma warning restore CA1031
        {
            return (null, error);
        }
    }

    private static async Task ConsumeAsync(ConsumerBatch batch, EffectContext context)
    {
        DikeEvent[] events = batch.ToEvents();
        try
        {
            await batch.Policy.ConsumeAsync(events, context).ConfigureAwait(true);
        }
        catch (PermanentEffectException) when (!context.CancellationToken.IsCancellationRequested)
        {
            batch.HasBadEvent = true;
            throw;
        }
    }

    private AttemptOutcome Fail(WorkAttempt attempt, Exception error, long startMs)
    {
        long nowMs = _platform.MonotonicMs;
        long? giveUpAtMs = (attempt as EffectAttempt)?.GiveUpAt(startMs);

        // The clock rounds down to whole milliseconds, so one more keeps the retry from coming early.
        long? retryAtMs = error is RetryEffectException { After.TotalMilliseconds: > 0 and var ms }
            ? nowMs + (long)Math.Min(Math.Ceiling(ms) + 1, MaxRetryAfterMs)
            : null;
        bool isLast = attempt.Phase == AttemptPhase.Last || attempt.Number == attempt.MaxAttempts;
        bool isFinal = attempt is EffectAttempt && (isLast || error is PermanentEffectException || (retryAtMs ?? nowMs) >= giveUpAtMs);
        (AttemptPolicy, Type, bool) kind = (attempt.Policy, error.GetType(), isFinal || attempt is ConsumerBatch { Parks: true });
        if (_nextLineMs.GetOrAdd(kind, nowMs) is var due && nowMs >= due && _nextLineMs.TryUpdate(kind, nowMs + HandlerFailureLog.IntervalMs, due))
        {
            string next = isFinal ? "it gives up" : attempt is ConsumerBatch { Parks: true } ? "the event is parked" : "it will be retried";
            OutboxLog.EffectFailed(logger, options.Node.Name, attempt.Number, attempt.Policy.Name, attempt.Id, attempt.Key, next, error);
        }

        string text = OutboxTable.Shorten(error is PermanentEffectException ? error.Message : $"{error.GetType()}: {error.Message}");
        if (isFinal && attempt is EffectAttempt effect)
        {
            bool isDeclined = error is PermanentEffectException && effect.MayFailCertainly;
            string? code = isDeclined && error is PermanentEffectException { Code: { } given } ? OutboxTable.Shorten(given) : null;
            return FinalOutcomes.OfFailure(effect.Policy, effect.Id, text, mayHaveHappened: !isDeclined, MaxResultBytes, code);
        }

        return new AttemptOutcome(text, IsFinal: false) { RetryAtMs = retryAtMs, GiveUpAtMs = giveUpAtMs };
    }
}
