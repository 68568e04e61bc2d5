namespace Dike.Node.Tests.Running;

/// <summary>Leases that a node granted bind it after a restart, also when it is told to grant shorter ones from now on.</summary>
public sealed class LeaseChangeTests
{
    private const int Waits = 2105;

    [SlowFact]
    public async Task StartAsync_ShorterLease_OutlivesTheOldOneOnce()
    {
        using var directory = new TemporaryDirectory();
        await RunOnceAsync(Options(directory.Path, TimeSpan.FromMilliseconds(20)));

        RecordingLoggers changed = await RunOnceAsync(Options(directory.Path, TimeSpan.Zero));
        RecordingLoggers next = await RunOnceAsync(Options(directory.Path, TimeSpan.Zero));

        Assert.Contains("23 ms", changed.Single(Waits).Text, StringComparison.Ordinal);
        Assert.Equal(0, next.Count(Waits));
    }

    [Fact]
    public async Task StartAsync_SameOrLongerLease_DoesNotWait()
    {
        using var directory = new TemporaryDirectory();
        await RunOnceAsync(Options(directory.Path, TimeSpan.FromSeconds(9)));

        Assert.Equal(0, (await RunOnceAsync(Options(directory.Path, TimeSpan.FromSeconds(9)))).Count(Waits));
        Assert.Equal(0, (await RunOnceAsync(Options(directory.Path, TimeSpan.FromSeconds(10)))).Count(Waits));
    }

    /// <summary>Whoever restarts a node again and again must not get it to forget sooner.</summary>
    [Fact]
    public async Task StartAsync_EndedWhileItWaits_WaitsAgainNextTime()
    {
        using var directory = new TemporaryDirectory();
        await RunOnceAsync(Options(directory.Path, TimeSpan.FromSeconds(10)));

        for (int start = 0; start < 2; start++)
        {
            using var ending = new CancellationTokenSource();
            DikeNodeOptions options = Options(directory.Path, TimeSpan.Zero);
            Task<DikeNode> starting = DikeNode.StartAsync(options, ending.Token);
            await Eventually.TrueAsync(() => ((RecordingLoggers)options.LoggerFactory!).Count(Waits) == 1, "the waiting");
            await ending.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => starting);
        }
    }

    private static async Task<RecordingLoggers> RunOnceAsync(DikeNodeOptions options)
    {
        await using DikeNode node = await DikeNode.StartAsync(options);
        return (RecordingLoggers)options.LoggerFactory!;
    }

    private static DikeNodeOptions Options(string directory, TimeSpan lease) => new()
    {
        Node = { Name = "first", Listen = "127.0.0.1:0", DataDirectory = directory },
        Lease = lease,
        LoggerFactory = new RecordingLoggers(),
    };
}
