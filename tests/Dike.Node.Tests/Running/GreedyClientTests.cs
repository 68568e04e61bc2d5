using System.Diagnostics.Metrics;

namespace Dike.Node.Tests.Running;

/// <summary>A client that sends without waiting gets its share of a node and no more.</summary>
public sealed class GreedyClientTests
{
    [Fact]
    public async Task Add_OneClientHoldsWhatAConnectionMay_IsRefusedAndCountedWhileOthersGoOn()
    {
        long refusals = 0;
        using MeterListener meter = Listen("dike.calls.overloaded", count => Interlocked.Add(ref refusals, count));
        var disk = new FaultyDisk();
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) =>
        {
            options.Limits.MaxConnectionInFlightBytes = 1 << 20;
            options.OpenStore = (_, _, _) => disk.Open();
        });
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1);
        await using DikeClient other = await cluster.ConnectAsync();
        byte[] padding = new byte[600 << 10];

        // Nothing is decided until the disk is released, so all that is taken in waits.
        disk.Hold();
        Task<long> first = cluster.Client.Tally("k").AddPaddedAsync(1, padding);
        var refused = await Assert.ThrowsAsync<DikeOverloadedException>(() => cluster.Client.Tally("k").AddPaddedAsync(10, padding));
        Task<long> others = other.Tally("k").AddPaddedAsync(100, padding);
        await Eventually.TrueAsync(() => disk.Unsynced >= 2, "both commands on the held disk");
        disk.Release();

        Assert.Equal(Outcome.NotApplied, refused.Outcome);
        Assert.Contains("the limit Dike:Limits:MaxConnectionInFlightBytes of 1048576", refused.Message, StringComparison.Ordinal);
        Assert.Equal(101, Math.Max(await first, await others));
        Assert.NotEqual(0, Interlocked.Read(ref refusals));
    }

    private static MeterListener Listen(string name, Action<long> count)
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter.Name == "Dike" && instrument.Name == name)
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<long>((_, measured, _, _) => count(measured));
        listener.Start();
        return listener;
    }
}
