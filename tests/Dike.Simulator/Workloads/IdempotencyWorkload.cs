namespace Dike.Testing.Workloads;

/// <summary>Impatient rivals send each call under one idempotency key. It must run once, and give all of them its result until it expires.</summary>
internal sealed class IdempotencyWorkload(int seed) : Workload(seed)
{
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(20);

    /// <summary>Whether the calls ask for the retention, on nodes that would keep their keys for a day.</summary>
    private bool IsRetentionOfCalls => Seed % 2 == 1;

    protected override DikeTestClusterOptions DrawOptions(int nodes) =>
        base.DrawOptions(nodes).Configure(node => node.Limits.IdempotencyRetention = IsRetentionOfCalls ? TimeSpan.FromDays(1) : Retention);

    protected override Task CallAsync(SimulationContext run)
    {
        LogbookCall call = History.Draw(run, CallKind.Transaction, CallKind.AppendLater, CallKind.Append, CallKind.Append, CallKind.Count);
        call = call with { IdempotencyKey = $"entry-{call.Entry}", Retention = IsRetentionOfCalls ? Retention : null };
        call = call with { Owner = Seed % 3 == 0 ? (UInt128)call.Entry : null };
        return History.CallAsync(run, call, call.Kind == CallKind.Count ? null : () => RaceAsync(run, call));
    }

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        await Task.WhenAll(History.Writes.Select(write => RepeatAsync(run, write.Call, write.Places!))).ConfigureAwait(true);
        await History.CheckAsync(run).ConfigureAwait(true);
        if (isLast && History.Writes is [var (call, _, places), ..])
        {
            await RefuseReuseAsync(run, call).ConfigureAwait(true);
            await KeepOwnersApartAsync(run, call with { Kind = CallKind.Append, IdempotencyKey = "of-two-users" }).ConfigureAwait(true);

            // Clocks may run slow.
            run.Cluster.Loop.Skip(1.2 * Retention);
            await Task.Delay(TimeSpan.FromSeconds(2), run.Time).ConfigureAwait(true);
            int[] again = await SendAsync(run, call).ConfigureAwait(true);
            run.Require(again[0] > places![0], $"The key of entry {call.Entry} has outlived its retention.");
        }
    }

    private static Task<int[]> SendAsync(SimulationContext run, LogbookCall call) =>
        RetryAsync(run, attempt => call.SendAsync(run.Client, TimeSpan.FromMilliseconds(attempt * run.Random.Next(50, 600))));

    private static async Task<int[]> RaceAsync(SimulationContext run, LogbookCall call)
    {
        int[][] results = await Task.WhenAll(Enumerable.Range(0, run.Random.Next(1, 4)).Select(_ => SendAsync(run, call))).ConfigureAwait(true);
        run.Require(results.All(result => result.SequenceEqual(results[0])), $"The rivals for entry {call.Entry} got different results.");
        return results[0];
    }

    private static async Task RepeatAsync(SimulationContext run, LogbookCall call, int[] places)
    {
        int[] again = await SendAsync(run, call).ConfigureAwait(true);
        run.Require(again.SequenceEqual(places), $"Entry {call.Entry} got place {places[0]}, and its repeat {again[0]}.");
    }

    private static async Task KeepOwnersApartAsync(SimulationContext run, LogbookCall call)
    {
        int[] first = await SendAsync(run, call with { Owner = 1 }).ConfigureAwait(true);
        int[] second = await SendAsync(run, call with { Owner = 2 }).ConfigureAwait(true);
        run.Require(second[0] > first[0], "Two users have sent the same idempotency key, and only one command has run.");
        await RepeatAsync(run, call with { Owner = 1 }, first).ConfigureAwait(true);
    }

    private static async Task RefuseReuseAsync(SimulationContext run, LogbookCall call)
    {
        try
        {
            await SendAsync(run, call with { Entry = -call.Entry }).ConfigureAwait(true);
        }
        catch (CommandRejectedException error) when (error.RejectionCode == "idempotency-key-reused")
        {
            return;
        }

        throw new DikeTestException(run.Seed, $"The key of entry {call.Entry} was accepted with other arguments.");
    }
}
