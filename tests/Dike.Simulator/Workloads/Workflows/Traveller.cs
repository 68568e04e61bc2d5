using Dike.Workflows;

namespace Dike.Testing.Workloads;

/// <summary>Makes the calls of one order, and checks its end against their outcomes.</summary>
internal sealed class Traveller(SimulationContext run, int order)
{
    private readonly ITrip _trip = run.Client.Trip($"trip-{order}");
    private readonly HashSet<Act> _sent = [];
    private readonly HashSet<Act> _applied = [];
    private readonly HashSet<string?> _codes = [];
    private bool _mayPay = true;

    private enum Act
    {
        Start,
        Consent,
        Cancel,
        Retry,
        Restart,
    }

    public int Acknowledged => _applied.Count;

    private WorkflowCancelMode Mode => (order % 11) switch
    {
        9 => WorkflowCancelMode.Abandon,
        10 => WorkflowCancelMode.Terminate,
        _ => WorkflowCancelMode.Wait,
    };

    public Task StartAsync() => TryAsync(Act.Start, _trip.StartBookAsync(order));

    public Task ConsentAsync() => TryAsync(Act.Consent, _trip.SignalAsync(new Consent(order)));

    public async Task CancelAsync()
    {
        await TryAsync(Act.Cancel, _trip.CancelAsync(Mode)).ConfigureAwait(true);
        _mayPay &= _sent.Contains(Act.Consent) || !_applied.Contains(Act.Cancel);
    }

    /// <summary>Reads the status, and does what an operator would do about a failure.</summary>
    public async Task<WorkflowStatus> TendAsync()
    {
        bool wasPlain = _codes.Contains("plain");
        WorkflowStatus status = await _trip.StatusAsync().ConfigureAwait(true);
        _codes.Add(status.Progress);
        Require(!wasPlain || status.Progress == "plain" || _sent.Contains(Act.Retry), "has left the code that it was pinned to");
        if (status.Phase != WorkflowPhase.Failed)
        {
            return status;
        }

        Require(status.Error!.Contains(Agency.Declined, StringComparison.Ordinal), $"has failed: {status.Error}");
        if (await TryAsync(Act.Retry, _trip.RetryAsync()).ConfigureAwait(true) == "cannot-resume")
        {
            await (_sent.Contains(Act.Restart) ? CancelAsync() : TryAsync(Act.Restart, _trip.RetryAsync(fromStart: true))).ConfigureAwait(true);
        }

        return status;
    }

    /// <summary>Waits for the end. An instance that has a timeout, a signal or a cancel must need no further signal.</summary>
    public async Task FinishAsync()
    {
        // A signal whose start was lost would keep its timer for weeks.
        for (int look = 0; _sent.Contains(Act.Consent) && !_applied.Contains(Act.Start); look++)
        {
            Require(look < 300, "does not start");
            if ((await _trip.StatusAsync().ConfigureAwait(true)).Phase != WorkflowPhase.NotStarted)
            {
                break;
            }

            await StartAsync().ConfigureAwait(true);
        }

        for (int look = 0; await TendAsync().ConfigureAwait(true) is { Phase: WorkflowPhase.Running or WorkflowPhase.Failed } status; look++)
        {
            Require(look < 300, $"stays {status.Phase}, and waits for [{string.Join(", ", status.WaitsFor)}]");
            if (order % 2 == 1 && (_sent.Contains(Act.Restart) || !_applied.Overlaps([Act.Consent, Act.Cancel])))
            {
                await ConsentAsync().ConfigureAwait(true);
            }
        }
    }

    public async Task AuditAsync(Agency agency, Seat[] held, Seat[] released)
    {
        (WorkflowStatus status, Guid? receipt) = await _trip.ResultAsync().ConfigureAwait(true);
        ILookup<(Errand Errand, Seat Seat), Guid> served =
            agency.Served.Where(call => call.Value.Seat.Order == order).ToLookup(call => call.Value, call => call.Key);
        Seat[] seats = Array.FindAll(held, seat => seat.Order == order);
        Guid[] charges = [.. seats.SelectMany(seat => served[(Errand.Charge, seat)])];
        Require(status.Phase != WorkflowPhase.NotStarted || !_applied.Contains(Act.Start), "was started, and is lost");
        Require(status.Phase != WorkflowPhase.Cancelled || _sent.Contains(Act.Cancel), "has cancelled itself");
        Require(seats.Length <= (_sent.Contains(Act.Restart) ? 2 : 1) && seats.Distinct().Count() == seats.Length, "has held a seat twice");
        Require(served.All(step => step.Count() == 1 && seats.Contains(step.Key.Seat)), "has run an effect twice, or without a seat");
        Require(charges.Length == 0 || (_sent.Contains(Act.Consent) && (_mayPay || _sent.Contains(Act.Restart))), "has paid without consent");

        // The other modes do not wait to learn what their calls have done.
        bool isExact = Mode == WorkflowCancelMode.Wait || !_sent.Contains(Act.Cancel);
        Guid[] kept = [.. seats.SelectMany(KeptCharges)];
        Require(!isExact || (kept.Length <= 1 && kept.FirstOrDefault() == receipt.GetValueOrDefault()), "has a wrong receipt");
        foreach (Seat seat in seats)
        {
            int releases = released.Count(seat.Equals);
            int payments = KeptCharges(seat).Count();
            Require(isExact ? releases + payments == 1 : releases <= 1, $"has paid a seat {payments} times, and released it {releases} times");
            Require(releases == 0 || served.Contains((Errand.Apologize, seat)), "has skipped a step of its compensation");
        }

        if (receipt is not null)
        {
            Require(served.Contains((Errand.Quote, seats[^1])), "has skipped its quote");
            Require(served.Contains((Errand.Insure, seats[^1])) == (status.Progress == "insured"), "has mixed the steps of two builds");
        }

        IEnumerable<Guid> KeptCharges(Seat seat) => served.Contains((Errand.TakeBack, seat)) ? [] : served[(Errand.Charge, seat)];
    }

    private void Require(bool holds, string fault) => run.Require(holds, $"Trip {order} {fault}. Its calls: {string.Join(", ", _sent)}.");

    /// <returns>The code of a rejection, or null.</returns>
    private async Task<string?> TryAsync(Act act, Task call)
    {
        _sent.Add(act);
        try
        {
            await call.ConfigureAwait(true);
            _applied.Add(act);
            return null;
        }
        catch (DikeException error) when (error is not CommandFailedException)
        {
            run.Cluster.Note($"{act} of trip {order}: {error.Message}");
            return (error as CommandRejectedException)?.RejectionCode;
        }
    }
}
