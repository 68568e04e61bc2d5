using System.Diagnostics.Metrics;

namespace Dike.AspNetCore.Dashboard;

/// <summary>Listens to Dike's histograms in this process until it is disposed.</summary>
internal sealed class ProcessMetrics : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly DurationBuckets _calls = new();
    private readonly DurationBuckets _commits = new();
    private readonly DurationBuckets _syncs = new();
    private long _errors;

    public ProcessMetrics()
    {
        _listener.InstrumentPublished = Subscribe;
        _listener.SetMeasurementEventCallback<double>(Record);
        _listener.Start();
    }

    /// <summary>Adds what was measured since the last call, which was <paramref name="seconds"/> ago.</summary>
    public Sample DrainInto(Sample sample, double seconds)
    {
        (long count, double? p50, double? p99) = _calls.Drain();
        return sample with
        {
            Calls = count / seconds,
            Errors = Interlocked.Exchange(ref _errors, 0) / seconds,
            CallP50 = p50,
            CallP99 = p99,
            CommitP99 = _commits.Drain().P99,
            FsyncP99 = _syncs.Drain().P99,
        };
    }

    public void Dispose() => _listener.Dispose();

    private void Subscribe(Instrument instrument, MeterListener listener)
    {
        DurationBuckets? buckets = (instrument.Meter.Name, instrument.Name) switch
        {
            ("Dike", "dike.client.call.duration") => _calls,
            ("Dike", "dike.commit.duration") => _commits,
            ("Dike", "dike.journal.fsync.duration") => _syncs,
            _ => null,
        };
        if (buckets is not null)
        {
            listener.EnableMeasurementEvents(instrument, buckets);
        }
    }

    private void Record(Instrument instrument, double seconds, ReadOnlySpan<KeyValuePair<string, object?>> tags, object? buckets)
    {
        ((DurationBuckets)buckets!).Add(seconds);
        foreach (KeyValuePair<string, object?> tag in tags)
        {
            if (buckets == _calls && tag is { Key: "error.type", Value: not null })
            {
                Interlocked.Increment(ref _errors);
            }
        }
    }
}
