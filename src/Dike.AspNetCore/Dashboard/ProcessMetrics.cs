using System.Diagnostics.Metrics;
using Dike.Inspection;

namespace Dike.AspNetCore.Dashboard;

/// <summary>Listens to Dike's histograms in this process until it is disposed.</summary>
internal sealed class ProcessMetrics : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly DurationBuckets _commits = new();
    private readonly DurationBuckets _syncs = new();
    private long _calls;
    private long _errors;

    public ProcessMetrics()
    {
        _listener.InstrumentPublished = Subscribe;
        _listener.SetMeasurementEventCallback<double>(Record);
        _listener.Start();
    }

    /// <summary>Adds what was measured since the last call, which was <paramref name="seconds"/> ago.</summary>
    public Sample DrainInto(Sample sample, double seconds) => sample with
    {
        Calls = Interlocked.Exchange(ref _calls, 0) / seconds,
        Errors = Interlocked.Exchange(ref _errors, 0) / seconds,
        CommitP99 = _commits.Drain().Percentile(99),
        FsyncP99 = _syncs.Drain().Percentile(99),
    };

    public void Dispose() => _listener.Dispose();

    private void Subscribe(Instrument instrument, MeterListener listener)
    {
        DurationBuckets? buckets = instrument.Name switch
        {
            "dike.commit.duration" => _commits,
            "dike.journal.fsync.duration" => _syncs,
            _ => null,
        };

        // A client's calls are only counted, because their durations include the waits for deferred replies.
        if (instrument.Meter.Name == "Dike" && (buckets is not null || instrument.Name == "dike.client.call.duration"))
        {
            listener.EnableMeasurementEvents(instrument, buckets);
        }
    }

    private void Record(Instrument instrument, double seconds, ReadOnlySpan<KeyValuePair<string, object?>> tags, object? state)
    {
        if (state is DurationBuckets buckets)
        {
            buckets.Add(seconds);
            return;
        }

        Interlocked.Increment(ref _calls);
        foreach (KeyValuePair<string, object?> tag in tags)
        {
            if (tag is { Key: "error.type", Value: not null })
            {
                Interlocked.Increment(ref _errors);
            }
        }
    }
}
