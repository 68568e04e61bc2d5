using Dike.Node.Replicated;
using Dike.Workflows;

namespace Dike.Testing.Workloads;

/// <summary>Starts each <see cref="Ferry"/> while a patch is deployed and rolled back, and checks that it pays at all stops or at none.</summary>
internal sealed class Harbour
{
    public const int Stops = 4;

    private readonly HashSet<int> _started = [];
    private int _sent;

    public static MachineType[] MakeBuilds() => [new MachineType<Ferry>(), new MachineType<PatchedFerry>()];

    public async Task CallAsync(SimulationContext run)
    {
        int number = _sent++;
        try
        {
            await run.Client.Ferry($"ferry-{number}").StartCrossAsync(run.Random.Next(100, 2000)).ConfigureAwait(true);
            _started.Add(number);
        }
        catch (DikeException error) when (error is not CommandFailedException)
        {
            run.Cluster.Note($"Start of ferry {number}: {error.Message}");
        }
    }

    /// <summary>Call it when no timer or effect is pending.</summary>
    public async Task AuditAsync(SimulationContext run)
    {
        for (int number = 0; number < _sent; number++)
        {
            (WorkflowStatus status, int? tolls) = await run.Client.Ferry($"ferry-{number}").ResultAsync().ConfigureAwait(true);
            bool isLost = status.Phase == WorkflowPhase.NotStarted && !_started.Contains(number);
            run.Require(isLost || status.Phase == WorkflowPhase.Completed, $"Ferry {number} is {status.Phase}: {status.Error}");
            run.Require(isLost || tolls is 0 or Stops, $"Ferry {number} has taken the patch at {tolls} of {Stops} stops.");
        }
    }
}
