using System.Diagnostics;
using Dike.Benchmarks.Compare;
using Dike.Benchmarks.Control;
using Dike.Benchmarks.Figures;

namespace Dike.Benchmarks.Banking;

/// <summary>The runs of one workload, by the name of the system.</summary>
internal sealed record BankRow(Workload Workload, OrderedDictionary<string, RunSet> Systems);

/// <summary>Runs one workload after another, each on the systems in turns.</summary>
internal sealed class BankComparison(int seconds, int runs, int warmUpSeconds)
{
    private readonly HashSet<bool> _warmPaths = [];

    /// <summary>The delay between the servers of a system, in each direction.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Starts the systems, measures, and removes their processes and data.</summary>
    /// <param name="workloads">They share the accounts.</param>
    /// <param name="layouts">A cluster of Dike for each.</param>
    /// <param name="postgres">The directory of PostgreSQL's programs, or null to leave it out.</param>
    public async Task<List<BankRow>> RunAsync(Workload[] workloads, DikeLayout[] layouts, string? postgres, CancellationToken token)
    {
        TimeSpan limit = TimeSpan.FromMinutes(20) + TimeSpan.FromSeconds(4 * workloads.Length * (warmUpSeconds + (runs * (seconds + 30))));
        DirectoryInfo directory = Directory.CreateTempSubdirectory("dike-benchmark-");
        try
        {
            await using PostgresCluster? cluster = postgres is null ? null : new(postgres, Delay);
            await using var processes = new ProcessSet(limit);
            List<IBank> banks = [];
            foreach (DikeLayout layout in layouts)
            {
                banks.Add(await DikeBank.StartAsync(processes, directory.FullName, layout, Delay, token));
            }

            if (cluster is not null)
            {
                banks.Add(await PostgresBank.StartAsync(cluster, token));
            }

            List<BankRow> rows = [];
            foreach (Workload workload in workloads)
            {
                rows.Add(await MeasureAsync(workload, [.. banks], token));
            }

            return rows;
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    /// <exception cref="BenchmarkException">Transfers have changed the sum of the balances.</exception>
    public async Task<BankRow> MeasureAsync(Workload workload, IBank[] banks, CancellationToken token)
    {
        await Console.Error.WriteLineAsync($"Preparing {workload.Name} on {workload.Accounts:N0} accounts.");
        await Task.WhenAll(banks.Select(bank => bank.OpenAsync(workload.Accounts, token)));
        IBank[] audited = workload.Call == BankCall.Deposit ? [] : banks;
        long[] totals = await Task.WhenAll(audited.Select(bank => bank.TotalAsync(token)));
        var row = new BankRow(workload, []);

        // The first deposits and the first transfers compile most of the code.
        int warmUp = _warmPaths.Add(workload.Call == BankCall.Deposit) ? warmUpSeconds : warmUpSeconds / 3;
        foreach (IBank bank in banks)
        {
            row.Systems[bank.Name] = new RunSet(bank.Name, workload.Callers);
            await bank.WarmUpAsync(workload, warmUp, token);
        }

        for (int run = 0; run < runs; run++)
        {
            foreach (IBank bank in banks)
            {
                row.Systems[bank.Name].Add(await TakeTurnAsync(workload, bank, Array.FindAll(banks, other => other != bank), token));
            }
        }

        foreach ((IBank bank, long before) in audited.Zip(totals))
        {
            long after = await bank.TotalAsync(token);
            if (after != before)
            {
                throw new BenchmarkException($"The workload '{workload.Name}' changed the sum of balances in {bank.Name} from {before} to {after}.");
            }
        }

        return row;
    }

    private async Task<OrderedDictionary<string, double>> TakeTurnAsync(Workload workload, IBank bank, IBank[] idle, CancellationToken token)
    {
        OrderedDictionary<string, double> measures = [];
        double used = 0;
        Func<Task> turn = async () => measures = await bank.RunAsync(workload, seconds, token);
        foreach (IBank other in idle)
        {
            Func<Task> inner = turn;
            turn = async () =>
            {
                double own = await other.IdleDuringAsync(inner, token);
                used += own;
            };
        }

        var clock = Stopwatch.StartNew();
        await turn();
        measures["idle_percent"] = 100 * used / clock.Elapsed.TotalSeconds / Environment.ProcessorCount;
        await Console.Error.WriteLineAsync($"{workload.Name}, {bank.Name}: {Tables.Number(measures["ops_s"])} calls/s.");
        return measures;
    }
}
