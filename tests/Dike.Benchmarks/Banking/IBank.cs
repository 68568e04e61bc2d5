namespace Dike.Benchmarks.Banking;

/// <summary>A running system whose accounts are open.</summary>
internal interface IBank
{
    string Name { get; }

    Task WarmUpAsync(Workload workload, int maxSeconds, CancellationToken token);

    /// <returns>The measures of the run, named as by <see cref="MeasuredSystem"/>.</returns>
    Task<OrderedDictionary<string, double>> RunAsync(Workload workload, int seconds, CancellationToken token);

    /// <summary>The sum of all balances.</summary>
    Task<long> TotalAsync(CancellationToken token);

    /// <summary>The CPU time that its running processes have used.</summary>
    Task<double> CpuSecondsAsync(CancellationToken token);
}
