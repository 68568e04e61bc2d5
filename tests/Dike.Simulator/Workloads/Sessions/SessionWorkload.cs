using Dike.Node;
using Dike.Node.Groups;

namespace Dike.Testing.Workloads;

/// <summary>
/// Callers cancel calls or let them time out, retry some under their ids, and send late duplicates of answered ones. No command may run twice,
/// an abandoned one must keep its result, and the groups must free everything else.
/// </summary>
internal sealed class SessionWorkload(int seed) : Workload(seed)
{
    private const int CallsAtOnce = 4;

    private static readonly TimeSpan Expiry = TimeSpan.FromMinutes(20);
    private static readonly string[] Keys = ["a", "b", "c", "d"];

    private static readonly CallKind[] Kinds =
        [CallKind.Transaction, CallKind.Count, CallKind.AppendLater, CallKind.AppendAndCompute, CallKind.Append, CallKind.Append];

    private readonly List<GuestbookCall> _calls = [];

    public override int Acknowledged => Writes.Count(call => call.Outcome == Outcome.Applied);

    protected override string Machine => nameof(Guestbook);

    protected override bool UpgradesDike => Seed % 4 == 0;

    private IEnumerable<GuestbookCall> Writes => _calls.Where(call => call.Kind != CallKind.Count);

    protected override DikeTestClusterOptions DrawOptions(int nodes) => base.DrawOptions(nodes).Configure(node => node.SessionExpiry = Expiry);

    protected override void AddMachine(StateMachineCollection machines) => machines.Add<Guestbook>();

    protected override Task CallAsync(SimulationContext run) => Task.WhenAll(Enumerable.Range(0, CallsAtOnce).Select(_ => CallOnceAsync(run)));

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        await run.Cluster.UntilAsync("retired sessions to hold only abandoned results", () => HaveDrained(run)).ConfigureAwait(true);
        await Task.WhenAll(Writes.Select(call => RepeatAsync(run, call))).ConfigureAwait(true);
        await CheckEntriesAsync(run).ConfigureAwait(true);
        if (isLast && Seed % 2 == 1)
        {
            await CheckLapseAsync(run).ConfigureAwait(true);
        }

        if (isLast)
        {
            // Clocks may run slow.
            run.Cluster.Loop.Skip(1.2 * Expiry);
            await run.Cluster.UntilAsync("idle sessions to expire", () => run.Cluster.Replicas.All(HasFewSessions)).ConfigureAwait(true);
        }
    }

    private static bool HasFewSessions(RingCore replica) => replica.AppliedRing.Sessions.Bytes < SessionExpiryJob.LeastBytes;

    /// <summary>A client never frees the ticket of an id that its caller has chosen, so that caller leaves like one that is killed.</summary>
    private static async Task CheckLapseAsync(SimulationContext run)
    {
        const string Door = "door";
        Task<bool> patient = run.Client.Guestbook(Door, new() { MaxWait = TimeSpan.FromMinutes(2) }).WaitAsync();
        var gone = new DikeCallOptions { CommandId = new CommandId(run.Cluster.Loop.Now.UtcTicks, 1, 1), Timeout = TimeSpan.FromSeconds(1) };
        try
        {
            await run.Client.Guestbook(Door, gone).WaitAsync().ConfigureAwait(true);
        }
        catch (DikeException error)
        {
            run.Cluster.Note($"The caller that leaves: {error.Message}");
        }

        await run.Cluster.Loop.DelayAsync(TimeSpan.FromSeconds(20)).ConfigureAwait(true);
        int open = await run.Client.Guestbook(Door).AdmitAsync().ConfigureAwait(true);
        run.Require(open == 1 && await patient.ConfigureAwait(true), $"One caller waits, and {open} tickets are open.");
    }

    private static async Task SendFirstAsync(SimulationContext run, GuestbookCall call)
    {
        var patience = TimeSpan.FromMilliseconds(run.Random.Next(1, 400));
        int habit = run.Random.Next(8);
        using var cancellation = new CancellationTokenSource(habit == 0 ? patience : Timeout.InfiniteTimeSpan, run.Time);
        CommandId id;
        try
        {
            id = await call.SendAsync(run.Client, habit == 1 ? patience : null, cancellation.Token).ConfigureAwait(true);
            call.Outcome = Outcome.Applied;
        }
        catch (DikeException error)
        {
            id = error.CommandId;
            call.Outcome = error.Outcome;
        }
        catch (DikeCanceledException error)
        {
            id = error.CommandId;
            call.Outcome = error.Outcome;
        }

        call.Id = call.IdempotencyKey is null ? id : CommandId.None;
        call.WasAbandoned = call.Outcome == Outcome.Unknown;
    }

    /// <summary>A retry of an abandoned call, or a late duplicate of an applied one.</summary>
    private static async Task RepeatAsync(SimulationContext run, GuestbookCall call)
    {
        if ((call.Id == CommandId.None && call.IdempotencyKey is null) || call.Outcome is not (Outcome.Unknown or Outcome.Applied))
        {
            return;
        }

        try
        {
            await call.SendAsync(run.Client, timeout: null, CancellationToken.None).ConfigureAwait(true);
            call.Outcome = Outcome.Applied;
        }
        catch (DikeException error)
        {
            bool wasReleased = error is ReplyFailedException { Outcome: Outcome.Unknown };
            run.Require(!wasReleased || !call.WasAbandoned, $"Entry {call.Entry} was abandoned, and its result is gone.");
            run.Cluster.Note($"Entry {call.Entry}: {error.Message}");
        }
    }

    private async Task CallOnceAsync(SimulationContext run)
    {
        CallKind kind = Kinds[run.Random.Next(Kinds.Length)];
        int first = run.Random.Next(Keys.Length);
        string[] keys = kind == CallKind.Transaction ? [Keys[first], Keys[(first + 1) % Keys.Length]] : [Keys[first]];
        int entry = _calls.Count + 1;
        var call = new GuestbookCall(entry, kind, keys, run.Random.Next(1500), run.Random.Next(6) == 0 ? $"entry-{entry}" : null);
        _calls.Add(call);
        await SendFirstAsync(run, call).ConfigureAwait(true);
        if (run.Random.Next(4) == 0)
        {
            await PauseAsync(run, 400).ConfigureAwait(true);
            await RepeatAsync(run, call).ConfigureAwait(true);
        }
    }

    private bool HaveDrained(SimulationContext run)
    {
        HashSet<CommandId> abandoned = [.. Writes.Where(call => call.WasAbandoned && call.Id != CommandId.None).Select(call => call.Id)];
        IEnumerable<CommandId> kept =
            from replica in run.Cluster.Replicas
            from id in abandoned
            from open in replica.AppliedRing.Sessions.Find(id)?.Open.ToArray() ?? []
            select id with { Sequence = open.Sequence };
        return kept.All(abandoned.Contains) && run.Cluster.Replicas.All(replica => replica.View.Commands == 0);
    }

    private async Task CheckEntriesAsync(SimulationContext run)
    {
        int[][] books = await Task.WhenAll(Keys.Select(key => run.Client.Guestbook(key).EntriesAsync())).ConfigureAwait(true);
        foreach (GuestbookCall call in Writes)
        {
            int[] times = [.. call.Keys.Select(key => books[Array.IndexOf(Keys, key)].Count(entry => entry == call.Entry))];
            int expected = call.Outcome switch { Outcome.Applied => 1, Outcome.Unknown => Math.Min(times[0], 1), _ => 0 };
            run.Require(times.All(count => count == expected), $"Entry {call.Entry} ({call.Outcome}) is there {string.Join(" and ", times)} times.");
        }
    }
}
