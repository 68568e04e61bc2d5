namespace Dike.Benchmarks.Banking;

/// <summary>A running system that holds accounts.</summary>
internal interface IBank
{
    string Name { get; }

    /// <summary>Opens the missing accounts up to this number.</summary>
    Task OpenAsync(int accounts, CancellationToken token);

    Task WarmUpAsync(Workload workload, int maxSeconds, CancellationToken token);

    /// <returns>The measures of the run, named as by <see cref="MeasuredSystem"/>.</returns>
    Task<OrderedDictionary<string, double>> RunAsync(Workload workload, int seconds, CancellationToken token);

    /// <summary>The sum of all balances.</summary>
    Task<long> TotalAsync(CancellationToken token);

    /// <summary>Keeps out of the way while the other system takes its turn.</summary>
    /// <returns>The CPU seconds that it used all the same.</returns>
    Task<double> IdleDuringAsync(Func<Task> turn, CancellationToken token);
}
