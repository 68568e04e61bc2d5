using System.Diagnostics;
using System.Globalization;

namespace Dike.Benchmarks.Control;

/// <summary>Runs the callers of a load. Dike and the systems it is compared with share this loop.</summary>
/// <typeparam name="TError">The exception that counts as a failed call. Any other ends the benchmark.</typeparam>
/// <param name="isAbort">Whether a failed call was an aborted transaction.</param>
internal sealed class ClosedLoop<TError>(Func<TError, bool>? isAbort = null)
    where TError : Exception
{
    private readonly Tally _tally = new();

    /// <param name="load">The callers and the duration.</param>
    /// <param name="callFor">Given a caller's key, returns the call that it repeats.</param>
    public async Task<LoadResult> RunAsync(Load load, Func<string, Func<ValueTask>> callFor)
    {
        Func<ValueTask>[] calls =
            [.. Enumerable.Range(0, load.Callers).Select(caller => callFor(string.Create(CultureInfo.InvariantCulture, $"caller-{caller}")))];
        _tally.Reset();
        long start = Stopwatch.GetTimestamp();
        await Task.WhenAll(calls.Select(call => Task.Run(() => RepeatAsync(call, start, TimeSpan.FromSeconds(load.Seconds)))));
        return _tally.Close(start);
    }

    private async Task RepeatAsync(Func<ValueTask> call, long start, TimeSpan length)
    {
        long begun = Stopwatch.GetTimestamp();
        do
        {
            try
            {
                await call();
                _tally.Record(Stopwatch.GetElapsedTime(begun));
            }
            catch (TError error)
            {
                _tally.RecordError(error.Message, isAbort?.Invoke(error) ?? false);
            }

            begun = Stopwatch.GetTimestamp();
        }
        while (Stopwatch.GetElapsedTime(start, begun) < length);
    }
}
