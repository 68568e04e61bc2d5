using System.Diagnostics.Metrics;
using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

public sealed class MemoryGaugeTests
{
    [Fact]
    public void MemoryBytes_CountsBuffersAndCache_UntilDisposal()
    {
        using var folder = new StoreFolder();
        RocksRecordStore store = folder.Reopen();
        Assert.InRange(store.MemoryBytes!.Value, 1, 200 << 10);

        store.Write([], [new(Key(0), new byte[400 << 10])], deletesEmpty: false);
        Assert.InRange(store.MemoryBytes!.Value, 400 << 10, Small.MemoryBytes);

        Save(store, 0, 2048);
        store = folder.Reopen();
        AssertHolds(store, 0, 2048);
        Assert.InRange(store.MemoryBytes!.Value, 2 << 20, Small.MemoryBytes);

        store.Dispose();
        Assert.Null(store.MemoryBytes);
    }

    [SlowFact]
    public async Task Node_PublishesTheGauge()
    {
        await using var cluster = new NoteCluster(1);
        await cluster.BootstrapAsync(Small);
        List<(string Name, long Value)> points = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.IsObservable)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => points.Add((instrument.Name, value)));
        listener.Start();

        listener.RecordObservableInstruments();

        Assert.Contains(points, point => point is ("dike.rocksdb.memory.used", > 0));
    }
}
