using System.Collections.Concurrent;
using System.Diagnostics;

namespace Dike.Benchmarks.Deploys;

/// <summary>A steady load: each caller pays from its own wallet ten times a second, never retries, and checks every balance.</summary>
internal sealed class Payers(IDikeClient client, CancellationToken cancellationToken)
{
    private const int Amount = 10;

    private volatile bool _isStopped;

    /// <summary>How long each call took, failed ones too.</summary>
    public ConcurrentQueue<double> Milliseconds { get; } = new();

    public ConcurrentQueue<string> Failures { get; } = new();

    /// <exception cref="BenchmarkException">A payment was lost, doubled or changed afterwards.</exception>
    public async Task RunDuringAsync(int callers, Func<Task> work)
    {
        long[] balances = await Task.WhenAll(Enumerable.Range(0, callers).Select(PayAsync));
        Task load = Task.WhenAll(balances.Select(KeepPayingAsync));
        try
        {
            await work();
        }
        finally
        {
            _isStopped = true;
            await load;
        }
    }

    private Task<long> PayAsync(int caller) => client.Wallet($"payer-{caller}").PayAsync(Amount, cancellationToken);

    private async Task KeepPayingAsync(long spent, int caller)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        int unknown = 0;
        for (bool isLast = false; !isLast && await pace.WaitForNextTickAsync(cancellationToken);)
        {
            // The last payment begins after the work, so it checks all before it.
            isLast = _isStopped;
            long start = Stopwatch.GetTimestamp();
            try
            {
                long now = await PayAsync(caller);

                // The fee is 1 or 2, and a failed call may have been applied.
                spent = now - spent > Amount && now - spent <= (Amount + 2) * (unknown + 1)
                    ? now
                    : throw new BenchmarkException($"Caller {caller} had spent {spent}, paid {Amount}, and has now spent {now}.");
            }
            catch (DikeException error)
            {
                unknown++;
                Failures.Enqueue(error.Message);
            }

            Milliseconds.Enqueue(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }
    }
}
