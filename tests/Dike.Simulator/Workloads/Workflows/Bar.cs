using Dike.Workflows;

namespace Dike.Testing.Workloads;

/// <summary>Starts, updates and cancels the <see cref="Tab"/>, and checks each answer against what was poured, and that no guest is lost.</summary>
internal sealed class Bar
{
    private readonly Dictionary<int, int> _answers = [];
    private readonly HashSet<int> _refused = [];
    private readonly HashSet<int> _guests = [];
    private int _drinks;

    public async Task CallAsync(SimulationContext run)
    {
        ITab tab = run.Client.Tab(Tab.Key);
        int kind = run.Random.Next(20);
        int drink = ++_drinks;
        try
        {
            if (kind >= 6)
            {
                _answers[drink] = await tab.UpdateAsync(new Drink(drink)).ConfigureAwait(true);
            }
            else if (kind == 0)
            {
                await tab.CancelAsync().ConfigureAwait(true);
            }
            else
            {
                await AdmitAsync(run, new Guest(drink), mayStart: kind > 1).ConfigureAwait(true);
            }
        }
        catch (DikeException error) when (error is not CommandFailedException)
        {
            run.Cluster.Note($"call {drink} of the tab: {error.Message}");
            if (error is CommandRejectedException { RejectionCode: not "unanswered" })
            {
                _refused.Add(drink);
            }
        }
    }

    /// <summary>Call it once no workflow has a call or timer left.</summary>
    public async Task AuditAsync(SimulationContext run, SignalClerk clerk)
    {
        (int Drink, Guid Instance)[] poured = await run.Client.Tap(Tap.Key).PouredAsync().ConfigureAwait(true);
        int[] drinks = Array.ConvertAll(poured, one => one.Drink);
        run.Require(drinks.Distinct().Count() == drinks.Length, "The tab has taken an update twice.");
        run.Require(drinks.All(Tab.IsServed) && !_refused.Overlaps(drinks), "The tab has taken an update that was refused.");
        foreach ((int drink, int answer) in _answers)
        {
            int at = Array.IndexOf(drinks, drink);
            run.Require(at >= 0, $"Drink {drink} was answered, and not poured.");
            int place = poured.Take(at + 1).Count(one => one.Instance == poured[at].Instance);
            run.Require(answer == place, $"Drink {drink} is number {place} of its instance, and its caller was told {answer}.");
        }

        WorkflowStatus status = await run.Client.Tab(Tab.Key).StatusAsync().ConfigureAwait(true);
        run.Require(status.Phase is not (WorkflowPhase.Running or WorkflowPhase.Failed), $"The tab stays {status.Phase}: {status.Error}");
        await AuditGuestsAsync(run, clerk).ConfigureAwait(true);
    }

    private async Task AdmitAsync(SimulationContext run, Guest guest, bool mayStart)
    {
        ITab tab = run.Client.Tab(Tab.Key);

        // A plain signal before the first start could keep its timer for weeks.
        bool isPlain = !mayStart && _guests.Count > 0;
        await (isPlain ? tab.SignalAsync(guest) : tab.SignalOrStartAsync(guest, host: guest.Number)).ConfigureAwait(true);
        _guests.Add(guest.Number);
    }

    private async Task AuditGuestsAsync(SimulationContext run, SignalClerk clerk)
    {
        (int Guest, int Host)[] greeted = await run.Client.Tap(Tap.Key).GreetedAsync().ConfigureAwait(true);
        int[] kept = [.. greeted.Select(one => one.Guest), .. clerk.Guests];
        run.Require(kept.Distinct().Count() == kept.Length, "A guest was read twice, or was read and is in a dead letter.");
        run.Require(!_guests.Except(kept).Any(), $"Guest {_guests.Except(kept).FirstOrDefault()} was acknowledged, and is lost.");
        foreach (IGrouping<int, int> instance in greeted.GroupBy(one => one.Host, one => one.Guest))
        {
            run.Require(instance.First() == instance.Key, $"Guest {instance.First()} has started the tab with the arguments of {instance.Key}.");
        }
    }
}
