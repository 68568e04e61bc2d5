using System.Globalization;
using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>Sends writes, their retries and chains of queries, and records every answer for the audit.</summary>
internal sealed class LedgerCallers(SimulationContext run, LedgerMix mix, LedgerAudit audit, bool isCalm)
{
    private readonly IDikeClient _near = ConnectNear(run.Cluster);
    private readonly DikeCallOptions _patient = new() { MaxWait = TimeSpan.FromSeconds(isCalm ? 30 : 4) };
    private int _lastNumber;

    /// <summary>The writes whose callers still wait.</summary>
    public List<LedgerWrite> Open { get; } = [];

    private long Now => run.Cluster.Loop.Microseconds;

    public async Task WriteAsync()
    {
        LedgerWrite write = mix.Draw(++_lastNumber, Now);
        audit.Writes.Add(write.Entry, write);
        run.Cluster.Note($"{write} is sent.");
        Open.Add(write);
        DikeException? error = await SendAsync(write, null, isImpatient: run.Random.Next(4) == 0).ConfigureAwait(true);

        // Some callers give up, and their transactions must end without them.
        if ((error?.Outcome == Outcome.Unknown || write.IdempotencyKey is not null) && (isCalm || run.Random.Next(4) > 0))
        {
            CommandId? id = write.IdempotencyKey is null ? error!.CommandId : null;
            await Task.WhenAll(Enumerable.Range(0, mix.Pick(1, 2)).Select(rival => SendAsync(write, id, rival > 0))).ConfigureAwait(true);
        }

        Open.Remove(write);
        if (write is { IsPlain: false, IdempotencyKey: not null, Acknowledgement: not null } && run.Random.Next(2) == 0)
        {
            await ReuseKeyAsync(write).ConfigureAwait(true);
        }

        if (write.Acknowledgement is not null && run.Random.Next(3) == 0)
        {
            await Task.WhenAll(write.Keys.Select(ReadAsync)).ConfigureAwait(true);
        }
    }

    /// <summary>Reads a key that is being written, and at once the other keys of the last transaction that it shows.</summary>
    public async Task ReadChainAsync()
    {
        await run.Cluster.Loop.DelayAsync(run.Cluster.Latency * 15 * run.Random.NextDouble()).ConfigureAwait(true);
        LedgerKey first = mix.Busy.Length > 0 && run.Random.Next(4) > 0 ? mix.Pick(mix.Busy)
            : Open.Count > 0 ? mix.Pick(Open[run.Random.Next(Open.Count)].Steps).Key
            : mix.Pick(mix.Keys);
        if (await ReadAsync(first).ConfigureAwait(true) is { } end && audit.Writes.TryGetValue(end.LastEntry, out LedgerWrite? last))
        {
            await Task.WhenAll(last.Keys.Where(key => key != first).Select(ReadAsync)).ConfigureAwait(true);
        }
    }

    /// <summary>Asks again for results that the cluster must have kept.</summary>
    public Task RepeatAsync() => Task.WhenAll(audit.Writes.Values
        .Where(write => write.IdempotencyKey is not null && (write.Acknowledgement is not null || write.IsDenied))
        .Select(write => SendAsync(write, null, isImpatient: false)));

    /// <summary>It is faster than the links between nodes, so its queries can overtake a decision.</summary>
    private static DikeClient ConnectNear(VirtualCluster cluster)
    {
        var process = new VirtualProcess("near-client", cluster.Loop, cluster.Network);
        return new DikeClient(cluster.CreateShell(process), process.Time);
    }

    private static Receipt? RefusalOf(DikeException error)
    {
        string? text = error switch
        {
            CommandRejectedException { RejectionCode: LedgerBase.RejectionCode } rejected => rejected.RejectionMessage,
            CommandFailedException failed => failed.FailureMessage,
            _ => null,
        };
        return text?.Split(' ') is [var entry, var step, var place] ? new Receipt(Parse(entry), Parse(step), Parse(place)) : null;

        static int Parse(string number) => int.Parse(number, CultureInfo.InvariantCulture);
    }

    private async Task<DikeException?> SendAsync(LedgerWrite write, CommandId? id, bool isImpatient)
    {
        TimeSpan? timeout = isImpatient ? run.Cluster.Latency * run.Random.Next(1, 20) : null;
        DikeCallOptions options = _patient with { CommandId = id, IdempotencyKey = write.IdempotencyKey, Timeout = timeout };
        try
        {
            Receipt[]? values = await write.SendAsync(mix.Pick(_near, _near, run.Client), options).ConfigureAwait(true);
            write.Answers.Add(new LedgerAnswer(Now, Outcome.Applied) { Values = values });
            run.Cluster.Note($"Entry {write.Entry}: Applied.");
            return null;
        }
        catch (DikeException error)
        {
            Receipt? refusal = RefusalOf(error);
            write.Answers.Add(new LedgerAnswer(Now, error.Outcome) { Error = error.Code, Refusal = refusal });
            run.Cluster.Note($"Entry {write.Entry}: {error.Outcome}, {error.Code}. {error.Message}");
            bool isExpected = error switch
            {
                DikeTimeoutException or DikeUnavailableException => isImpatient || !isCalm,
                DikeOverloadedException or SessionExpiredException => !isCalm,
                DikeAbortedException => true,

                // Snapshots leave out an exception's message, which may differ between replicas.
                CommandFailedException { FailureMessage: "" } failed =>
                    write.Steps.Any(step => step.Kind == StepKind.Throw && step.Key.Name == failed.Key),
                _ => refusal is not null,
            };
            run.Require(isExpected, $"{write} got an unexpected error: {error.Message}");
            return error;
        }
    }

    /// <summary>Other keys have another coordinator, so only the claim keeps this transaction from running.</summary>
    private async Task ReuseKeyAsync(LedgerWrite first)
    {
        LedgerWrite other = mix.Draw(++_lastNumber, Now);
        if (other.IsPlain || other.Steps[0].Key.IsLarge != first.Steps[0].Key.IsLarge)
        {
            return;
        }

        other.Answers.Add(new LedgerAnswer(Now, Outcome.Refused));
        audit.Writes.Add(other.Entry, other with { IdempotencyKey = null });
        try
        {
            await other.SendAsync(run.Client, _patient with { IdempotencyKey = first.IdempotencyKey }).ConfigureAwait(true);
            run.Require(false, $"{other} was applied under the idempotency key of entry {first.Entry}.");
        }
        catch (DikeException error) when (RefusalOf(error) is null)
        {
            run.Cluster.Note($"Entry {other.Entry} reuses the key of entry {first.Entry}: {error.Code}.");
        }
    }

    private async Task<LedgerEnd?> ReadAsync(LedgerKey key)
    {
        // The checker takes calls that touch in time as concurrent.
        await run.Cluster.Loop.DelayAsync(TimeSpan.FromMicroseconds(2)).ConfigureAwait(true);
        (int number, long calledAt) = (++_lastNumber, Now);
        try
        {
            LedgerEnd end = await key.EndAsync(_near, _patient).ConfigureAwait(true);
            audit.Reads.Add(new LedgerRead(number, key.Name, calledAt, Now, end));
            run.Cluster.Note($"Read {number} of {key.Name}: {end.Length} entries up to {end.LastEntry}, after {Now - calledAt} microseconds.");
            return end;
        }
        catch (DikeException error) when (error.IsTransient && !isCalm)
        {
            return null;
        }
    }
}
