namespace Dike.Soak;

/// <summary>Makes a process's calls, and abandons a tenth of them. An abandoned call is repeated, as a user would. Thread-safe.</summary>
internal sealed class ImpatientCalls
{
    /// <summary>One in so many calls is cancelled, and as many time out.</summary>
    private const int OneIn = 20;

    private const int LongestPatienceMs = 4;

    private long _made;
    private long _cancelled;
    private long _timedOut;

    public long Made => Volatile.Read(ref _made);

    public long Cancelled => Volatile.Read(ref _cancelled);

    public long TimedOut => Volatile.Read(ref _timedOut);

    /// <summary>A command that may be abandoned gets an idempotency key, so that its repeat does not run it twice.</summary>
    public Task CommandAsync(Random random, Func<DikeCallOptions, CancellationToken, Task> call) => CallAsync(random, isCommand: true, call);

    public Task QueryAsync(Random random, Func<DikeCallOptions, CancellationToken, Task> call) => CallAsync(random, isCommand: false, call);

    private async Task CallAsync(Random random, bool isCommand, Func<DikeCallOptions, CancellationToken, Task> call)
    {
        // A call can end before its caller gives up, so the shares follow what has happened.
        long due = Interlocked.Increment(ref _made) / OneIn;
        bool cancels = Cancelled < due;
        var options = new DikeCallOptions();
        if (cancels || TimedOut < due)
        {
            options = options with { IdempotencyKey = isCommand ? Guid.NewGuid().ToString() : null };
            var patience = TimeSpan.FromMilliseconds(random.Next(LongestPatienceMs));
            if (await (cancels ? EndsBeforeCancelAsync(call, options, patience) : EndsInTimeAsync(call, options, patience)))
            {
                return;
            }

            Interlocked.Increment(ref _made);
        }

        await call(options, CancellationToken.None);
    }

    private async Task<bool> EndsBeforeCancelAsync(Func<DikeCallOptions, CancellationToken, Task> call, DikeCallOptions options, TimeSpan patience)
    {
        using var cancel = new CancellationTokenSource();
        Task running = call(options, cancel.Token);
        cancel.CancelAfter(patience);
        try
        {
            await running;
            return true;
        }
        catch (OperationCanceledException)
        {
            Interlocked.Increment(ref _cancelled);
            return false;
        }
    }

    private async Task<bool> EndsInTimeAsync(Func<DikeCallOptions, CancellationToken, Task> call, DikeCallOptions options, TimeSpan patience)
    {
        try
        {
            await call(options with { Timeout = patience + TimeSpan.FromMilliseconds(1) }, CancellationToken.None);
            return true;
        }
        catch (DikeException error) when (error.IsTransient)
        {
            Interlocked.Increment(ref _timedOut);
            return false;
        }
    }
}
