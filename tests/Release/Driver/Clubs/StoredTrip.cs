using Dike.Workflows;

namespace Dike.Release;

/// <summary>Takes one <see cref="Trip"/> to the point at which its history is stored, and from there to its end.</summary>
internal sealed class StoredTrip(IDikeClient client, ClubStage stage, Plot plot)
{
    private const string ApprovalStep = "signal Approval";

    private readonly ITrip _trip = client.Trip(stage.TripOf(plot));
    private readonly IVisa _visa = client.Visa(stage.TripOf(plot));

    private string Key => stage.TripOf(plot);

    private bool HasChild => plot is Plot.Child or Plot.ChildToCancel;

    public async Task StartAsync()
    {
        if (plot is Plot.Signal or Plot.SecondRound)
        {
            await _trip.SignalAsync(new Remark("unread"));
        }

        await _trip.StartTravelAsync(plot, "");
        await (plot switch
        {
            Plot.Completed => PhaseAsync(WorkflowPhase.Completed),
            Plot.Failed => PhaseAsync(WorkflowPhase.Failed),
            Plot.Delay => WaitsForAsync("delay"),
            Plot.Effect or Plot.CancelPending => WaitsForAsync("effect Pay"),
            Plot.Request => WaitsForAsync("ask Raffle"),
            Plot.Compensating => WaitsForAsync("effect Undo"),
            Plot.Parallel => Expect.EventuallyAsync(HasOneHelperLeftAsync, $"the quick helper of {Key}"),
            Plot.Child or Plot.ChildToCancel => Expect.EventuallyAsync(async () => (await _visa.StatusAsync()).WaitsFor is [_], $"the visa {Key}"),
            _ => WaitsForAsync(ApprovalStep),
        });
        await InterveneAsync();
    }

    /// <summary>Gives the instance what it waits for, unless that is its timer or the <see cref="Office"/>.</summary>
    public async Task FinishAsync()
    {
        await (plot switch
        {
            Plot.Signal or Plot.Race or Plot.LostRace or Plot.SecondRound => _trip.SignalAsync(new Approval("ann")),
            Plot.Child => _visa.SignalAsync(new Approval("the consul")),
            Plot.ToCancel or Plot.ChildToCancel => _trip.CancelAsync(),
            Plot.Failed or Plot.FailedCompensation => _trip.RetryAsync(),
            _ => Task.CompletedTask,
        });
        await Expect.EventuallyAsync(async () => (await _trip.StatusAsync()).Phase != WorkflowPhase.Running, $"the end of {Key}");
    }

    /// <summary>What the instance and its child drew before they were stored.</summary>
    public async Task<string[]> ReadStoredAsync()
    {
        string own = $"trip {Key} drew {(await _trip.StatusAsync()).Progress}";
        return HasChild ? [own, $"visa {Key} drew {(await _visa.StatusAsync()).Progress}"] : [own];
    }

    public async Task<string[]> ReadEndAsync()
    {
        (WorkflowStatus status, string? result) = await _trip.ResultAsync();
        IEnumerable<string> steps = (await _trip.StepsAsync()).Select(step => $"{step.Name} {step.Outcome}");
        string[] own = [$"trip {Key} is {status.Phase} with '{result ?? status.Error}'", $"trip {Key} took {string.Join(", ", steps)}"];
        return HasChild ? [.. own, $"visa {Key} is {(await _visa.StatusAsync()).Phase}"] : own;
    }

    private async Task InterveneAsync()
    {
        switch (plot)
        {
            case Plot.CancelPending:
                await _trip.CancelAsync();
                await WaitsForAsync("effect Pay");
                break;
            case Plot.CancelCompensating:
                await _trip.CancelAsync();
                await WaitsForAsync("effect Undo");
                break;
            case Plot.FailedCompensation:
                await _trip.CancelAsync();
                await PhaseAsync(WorkflowPhase.Failed);
                break;
            case Plot.SecondRound:
                await _trip.SignalAsync(new Approval("first round"));
                await WaitsForAsync(ApprovalStep);
                break;
        }
    }

    private async Task<bool> HasOneHelperLeftAsync() =>
        (await _trip.StepsAsync()).Count(step => step.Outcome == WorkflowStepOutcome.Succeeded) == 3;

    private Task PhaseAsync(WorkflowPhase phase) =>
        Expect.EventuallyAsync(async () => (await _trip.StatusAsync()).Phase == phase, $"{Key} to be {phase}");

    private Task WaitsForAsync(string step) => Expect.EventuallyAsync(
        async () => (await _trip.StatusAsync()).WaitsFor.Any(name => name.StartsWith(step, StringComparison.Ordinal)), $"{step} of {Key}");
}
