using Dike.Workflows;

namespace Dike.Testing.Workloads;

/// <summary>Starts and cancels each <see cref="Pedlar"/>, while one of their rings appears. All must end, and know whether they have paid.</summary>
internal sealed class PedlarFair
{
    private const int MostPedlars = 24;
    private const string LateRing = "late", MissingRing = "missing";

    private int _pedlars;

    public bool IsDone => _pedlars == MostPedlars;

    public async Task SendAsync(SimulationContext run)
    {
        int number = _pedlars++;
        IPedlar pedlar = run.Client.Pedlar(KeyOf(number));

        // The cluster must become idle before the audit, which it cannot while a request waits for its ring.
        await InsistAsync(run, () => pedlar.StartPayAsync(RingOf(number)), "already-started").ConfigureAwait(true);
        await Task.Delay(TimeSpan.FromMilliseconds(run.Random.Next(400)), run.Time).ConfigureAwait(true);
        await InsistAsync(run, () => pedlar.CancelAsync(), "ended").ConfigureAwait(true);
        if (number != MostPedlars / 2)
        {
            return;
        }

        try
        {
            await run.Client.Admin.CreateRingAsync(nameof(Purser), 1, 3, LateRing).ConfigureAwait(true);
        }
        catch (DikeException error)
        {
            run.Cluster.Note($"ring {LateRing}: {error.Message}");
        }
    }

    public async Task AuditAsync(SimulationContext run)
    {
        for (int number = 0; number < _pedlars; number++)
        {
            IPedlar pedlar = run.Client.Pedlar(KeyOf(number));
            WorkflowStatus status = await pedlar.StatusAsync().ConfigureAwait(true);
            run.Require(status.Phase == WorkflowPhase.Completed, $"Pedlar {number} has not completed: {status}");
            Takings? takings = (await pedlar.ResultAsync().ConfigureAwait(true)).Value;
            bool hasRing = run.Cluster.Rings.Any(ring => ring.Name == RingOf(number));
            int paid = hasRing ? await run.Client.Purser(KeyOf(number), new() { Ring = RingOf(number) }).CentsAsync().ConfigureAwait(true) : 0;
            run.Require(takings == Takings.MayHavePaid || paid == (takings == Takings.Paid ? 1 : 0), $"Pedlar {number} is {takings}, with {paid}.");
        }
    }

    private static string KeyOf(int number) => $"pedlar-{number}";

    private static string RingOf(int number) => number % 3 == 0 ? MissingRing : LateRing;

    private static Task<bool> InsistAsync(SimulationContext run, Func<Task> call, string harmlessCode) => Workload.RetryAsync(run, async _ =>
    {
        try
        {
            await call().ConfigureAwait(true);
            return true;
        }
        catch (CommandRejectedException error) when (error.RejectionCode == harmlessCode)
        {
            return false;
        }
    });
}
