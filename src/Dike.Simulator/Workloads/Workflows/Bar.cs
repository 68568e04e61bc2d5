using Dike.Workflows;

namespace Dike.Testing.Workloads;

/// <summary>Starts, updates and cancels the <see cref="Tab"/>, and checks each answer against what was poured.</summary>
internal sealed class Bar
{
    private readonly Dictionary<int, int> _answers = [];
    private readonly HashSet<int> _refused = [];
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
            else
            {
                await (kind == 0 ? tab.CancelAsync() : tab.SignalOrStartAsync(new Guest())).ConfigureAwait(true);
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
    public async Task AuditAsync(SimulationContext run)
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
    }
}
