using Dike.Wire;
using Dike.Workflows;

namespace Dike.Testing.Workloads;

/// <summary>Books each <see cref="Cabin"/>, and checks that every instance ends, and has paid only if it has its berth.</summary>
internal sealed class Steward
{
    private const int MostCabins = 24;

    private int _cabins;

    public bool IsDone => _cabins == MostCabins;

    public async Task BookAsync(SimulationContext run)
    {
        int number = _cabins++;

        // At an older level, a refusal is the failure of a step.
        bool isOptional = run.Cluster.Nodes.All(node => node.Runtime?.Parts.Local.Features.Active >= FeatureLevels.OwedWork);
        try
        {
            await run.Client.Cabin(KeyOf(number)).StartBookAsync(BerthOf(number), run.Random.Next(2) == 0, run.Random.Next(2) == 0, isOptional)
                .ConfigureAwait(true);
        }
        catch (DikeException error) when (error is not CommandFailedException)
        {
            run.Cluster.Note($"start of cabin {number}: {error.Message}");
        }
    }

    /// <summary>Call it once no workflow has a call or timer left.</summary>
    public async Task AuditAsync(SimulationContext run)
    {
        HashSet<string> berths = [];
        for (int number = 0; number < _cabins; number++)
        {
            ICabin cabin = run.Client.Cabin(KeyOf(number));
            WorkflowStatus status = await cabin.StatusAsync().ConfigureAwait(true);
            run.Require(status.Phase != WorkflowPhase.Running, $"Cabin {number} stands still: {status}");

            int paid = await run.Client.Purser(KeyOf(number)).CentsAsync().ConfigureAwait(true);
            string berth = await cabin.StateAsync().ConfigureAwait(true);
            string story = $"Cabin {number} has paid {paid} for the berth '{berth}': {status}";
            bool isBooked = status.Phase == WorkflowPhase.Completed;
            run.Require(isBooked ? paid == Cabin.Price && berth == BerthOf(number) : paid == 0, story);
            run.Require(berth.Length == 0 || berths.Add(berth), story);
            run.Require(status.Phase != WorkflowPhase.Failed || CodedError.CodeIn(status.Error) == "unique-taken", story);
        }
    }

    private static string KeyOf(int number) => $"cabin-{number}";

    private static string BerthOf(int number) => $"berth-{number / 3}";
}
