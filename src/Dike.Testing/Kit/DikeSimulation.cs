namespace Dike.Testing;

/// <summary>
/// Runs a workload on a fresh cluster for each of several seeds, through crashes, partitions, restores and replaced nodes. Nodes, client and
/// workload share one thread and a virtual clock, so a seed repeats its run exactly. About half of the effects that succeed run again.
/// </summary>
public static class DikeSimulation
{
    /// <summary>Runs seeds until one fails.</summary>
    /// <typeparam name="TResult">What the workload tells the invariant.</typeparam>
    /// <param name="options">The cluster, and the first seed.</param>
    /// <param name="seeds">How many consecutive seeds to run.</param>
    /// <param name="workload">Calls the cluster while faults happen. It must not wait for real time, other threads or I/O.</param>
    /// <param name="invariant">Reads and asserts. Called twice: when the cluster is healed and idle, and after all replicas were restored.</param>
    /// <returns>A task that ends when all seeds have passed.</returns>
    /// <exception cref="DikeTestException">The workload or the invariant threw, replicas differ, or a message or effect is stuck.</exception>
    public static async Task RunAsync<TResult>(
        DikeTestClusterOptions options, int seeds, Func<SimulationContext, Task<TResult>> workload, Func<SimulationContext, TResult, Task> invariant)
    {
        ArgumentNullException.ThrowIfNull(workload);
        ArgumentNullException.ThrowIfNull(invariant);
        Task<TResult>? result = null;
        await RunAsync(options, seeds, run => result = workload(run), run => invariant(run, result!.Result)).ConfigureAwait(false);
    }

    /// <inheritdoc cref="RunAsync{TResult}"/>
    public static async Task RunAsync(
        DikeTestClusterOptions options, int seeds, Func<SimulationContext, Task> workload, Func<SimulationContext, Task> invariant)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(seeds);
        ArgumentNullException.ThrowIfNull(workload);
        ArgumentNullException.ThrowIfNull(invariant);
        for (int index = 0; index < seeds; index++)
        {
            await SeededRun.RunAsync(options, options.Seed + index, workload, invariant).ConfigureAwait(false);
        }
    }
}
