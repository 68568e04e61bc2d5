using System.Diagnostics.Metrics;

namespace Dike.Benchmarks.Cluster;

/// <summary>Sums one counter of this process, as any host could: with the node's meter.</summary>
internal sealed class NodeCounter
{
    private readonly MeterListener _listener = new();
    private long _count;

    public NodeCounter(string name)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == "Dike" && instrument.Name == name)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>((_, value, _, _) => Interlocked.Add(ref _count, value));
        _listener.Start();
    }

    public long Count => Interlocked.Read(ref _count);
}
