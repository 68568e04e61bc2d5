namespace Dike.Benchmarks.Scaling;

/// <summary>What the command line asks for.</summary>
/// <param name="Scenario">The name of the scenario.</param>
/// <param name="Partitions">The partitions of the ring, which has three replicas.</param>
/// <param name="Callers">How many callers there are.</param>
/// <param name="Seconds">How long throughput is measured before and after a join.</param>
/// <param name="Runs">How many joins are measured.</param>
internal sealed record ScaleOptions(string Scenario, int Partitions, int Callers, double Seconds, int Runs);
