using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using Dike.Benchmarks.Control;

namespace Dike.Benchmarks.Cluster;

/// <summary>A process that calls: one client, as a process should have, shared by all callers.</summary>
/// <param name="payload">The bytes of a command's argument.</param>
/// <param name="groups">The partitions of the ring.</param>
internal sealed class ClientRole(int payload, int groups)
{
    // Twice the default: nodes, client and whatever else runs here share the machine, and that is no error.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly Tally _tally = new();

    private DikeClient? _client;

    public async Task<Answer> AnswerAsync(Order order) => order switch
    {
        { Kind: OrderKind.Join } => new Answer { Leader = await JoinAsync(order.Addresses, order.Certificates) },
        { Kind: OrderKind.Run, Load: { } load } => new Answer { Result = await RunAsync(load) },
        { Kind: OrderKind.Report } => new Answer(),
        _ => throw new InvalidOperationException($"A client does not know {order.Kind}."),
    };

    private async Task<string> JoinAsync(ImmutableArray<string> nodes, string? certificates)
    {
        var options = new DikeClientOptions { Timeout = CallTimeout };
        CertificateFiles.Use(options.Tls, certificates, CertificateFiles.Client);
        _client = await DikeClient.ConnectAsync(nodes, options);
        await _client.Admin.CreateRingAsync(nameof(Register), groups, replicas: nodes.Length);
        long start = Stopwatch.GetTimestamp();
        using var timer = new PeriodicTimer(Pause);
        while (await timer.WaitForNextTickAsync() && Stopwatch.GetElapsedTime(start) < LeaderTimeout)
        {
            RingRoute ring = (await _client.Admin.GetRoutingTableAsync()).Rings.Single();
            if (ring.Partitions.All(partition => partition.Leader is not null))
            {
                return ring.Partitions[0].Leader!;
            }
        }

        throw new BenchmarkException($"Some groups have no leader after {LeaderTimeout.TotalSeconds} s.");
    }

    private async Task<LoadResult> RunAsync(Load load)
    {
        _tally.Reset();
        long start = Stopwatch.GetTimestamp();
        await Task.WhenAll(Enumerable.Range(0, load.Callers).Select(caller => Task.Run(() => CallAsync(caller, load, start))));
        return _tally.Close(start);
    }

    private async Task CallAsync(int caller, Load load, long start)
    {
        IRegister register = _client!.Register(string.Create(CultureInfo.InvariantCulture, $"caller-{caller}"));
        byte[] value = new byte[payload];
        var length = TimeSpan.FromSeconds(load.Seconds);
        do
        {
            long begun = Stopwatch.GetTimestamp();
            try
            {
                await (load.IsRead ? register.ReadAsync() : (Task)register.PutAsync(value));
                _tally.Record(Stopwatch.GetElapsedTime(begun));
            }
            catch (DikeException error)
            {
                _tally.RecordError(error.Message);
            }
        }
        while (Stopwatch.GetElapsedTime(start) < length);
    }
}
