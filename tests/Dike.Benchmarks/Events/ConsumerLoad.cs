using System.Diagnostics;
using Dike.Benchmarks.Killing;
using Dike.Benchmarks.ManyKeys;

namespace Dike.Benchmarks.Events;

/// <summary>Measures whether a consumer keeps up with commands that each publish an event.</summary>
internal sealed class ConsumerLoad(IDikeClient client, string[] keys, int callers, int seconds)
{
    private IPublisher AnyKey => client.Publisher(keys[Random.Shared.Next(keys.Length)]);

    public async Task<OrderedDictionary<string, double>> MeasureAsync(CancellationToken cancellationToken)
    {
        double plain = await KeysRun.CallAsync(callers, int.MaxValue, seconds, _ => AnyKey.DepositAsync(1, cancellationToken));
        double publishing = await KeysRun.CallAsync(callers, int.MaxValue, seconds, _ => AnyKey.CreditAsync(1, cancellationToken));
        var drain = Stopwatch.StartNew();
        while (await client.Admin.GetConsumersAsync(nameof(Publisher), cancellationToken) is not { Consumers: [{ Lag: 0 }], Problems: [] })
        {
            await (drain.Elapsed < KillRun.Patience
                ? KilledCluster.PassAsync(10, cancellationToken)
                : throw new BenchmarkException("The consumer does not catch up."));
        }

        return new() { ["events_per_s"] = publishing, ["publishing_of_plain"] = publishing / plain, ["drain_ms"] = drain.Elapsed.TotalMilliseconds };
    }
}
