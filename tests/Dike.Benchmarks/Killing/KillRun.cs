using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using Dike.Benchmarks.Control;
using Dike.Testing.Checkers;

namespace Dike.Benchmarks.Killing;

/// <summary>
/// Kills nodes under load, again and again, and checks every answer afterwards. It waits for what must happen (nodes are ready, commands are acknowledged again), never for a time,
/// so a cycle is as short as the machine allows.
/// </summary>
internal sealed class KillRun(KillOptions options)
{
    /// <summary>How long anything may take that should take a second or two.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private const int Partitions = 4;
    private const int CyclesPerLine = 20;

    // The search takes a step for each order that it tries, and each command with an unknown end doubles them.
    private const int MostUnknownSearched = 4;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    private readonly Random _random = new(options.Seed);

    /// <summary>Runs, and leaves no processes behind, however it ends, and no data unless something was wrong.</summary>
    /// <exception cref="BenchmarkException">Something was wrong.</exception>
    public async Task<KillResult> RunAsync(CancellationToken cancellationToken)
    {
        // The processes inherit it. A killed one could not remove the pipes that the runtime makes for debuggers in the temporary directory.
        Environment.SetEnvironmentVariable("DOTNET_EnableDiagnostics", "0");
        DirectoryInfo directory = Directory.CreateTempSubdirectory("dike-kill-");
        bool isKept = false;
        try
        {
            await using var processes = new ProcessSet(options.Limit);
            return await RunAsync(new KilledCluster(processes, directory.FullName, _random), cancellationToken);
        }
        catch (Exception error) when (error is BenchmarkException or DikeException)
        {
            isKept = true;
            throw new BenchmarkException($"{error.Message} The data of the nodes is kept in {directory.FullName}.", error);
        }
        finally
        {
            if (!isKept)
            {
                directory.Delete(recursive: true);
            }
        }
    }

    private async Task<KillResult> RunAsync(KilledCluster cluster, CancellationToken cancellationToken)
    {
        await cluster.StartAllAsync(cancellationToken);
        await using DikeClient client = await DikeClient.ConnectAsync(cluster.Addresses, new DikeClientOptions { Timeout = CallTimeout }, cancellationToken);
        await client.Admin.CreateRingAsync(nameof(Ledger), Partitions, KilledCluster.Nodes, cancellationToken: cancellationToken);

        long start = Stopwatch.GetTimestamp();
        var callers = new LedgerCallers(client, options.Callers, options.Seed);
        callers.Start();
        int killsOfAll = 1;
        for (int cycle = 1; cycle <= options.Cycles; cycle++)
        {
            await WaitForCommandsAsync(callers, cancellationToken);
            bool isAll = cycle % options.AllEvery == 0;
            killsOfAll += isAll ? 1 : 0;
            await cluster.KillAsync(isAll ? All : [_random.Next(KilledCluster.Nodes)], cancellationToken);
            if (cycle % CyclesPerLine == 0)
            {
                await Console.Error.WriteLineAsync(string.Create(
                    CultureInfo.InvariantCulture, $"{cycle} of {options.Cycles} cycles, {callers.Acknowledged} commands acknowledged, {Stopwatch.GetElapsedTime(start).TotalSeconds:f0} s"));
            }
        }

        await WaitForCommandsAsync(callers, cancellationToken);
        IReadOnlyList<Operation> operations = await callers.StopAsync();
        callers.ThrowIfWrong();

        // What is read now comes from the disks.
        await cluster.KillAsync(All, cancellationToken);
        Dictionary<string, IReadOnlyList<long>> ledgers = await ReadAsync(client);
        int replicas = await CompareAsync(client, cancellationToken);
        int searched = Judge(operations, ledgers);
        CallCounts counts = CallCounts.Of(operations, ledgers.Values.Sum(ledger => ledger.Count));
        return new KillResult(
            options, Stopwatch.GetElapsedTime(start).TotalSeconds, cluster.Kills, killsOfAll, cluster.KillsDuringStart, counts, searched, replicas);
    }

    private static ImmutableArray<int> All => [.. Enumerable.Range(0, KilledCluster.Nodes)];

    private async Task WaitForCommandsAsync(LedgerCallers callers, CancellationToken cancellationToken)
    {
        int before = callers.Acknowledged;
        long start = Stopwatch.GetTimestamp();
        using var timer = new PeriodicTimer(Pause);
        while (callers.Acknowledged - before < options.Commands)
        {
            callers.ThrowIfWrong();
            if (Stopwatch.GetElapsedTime(start) > Patience)
            {
                throw new BenchmarkException(string.Create(
                    CultureInfo.InvariantCulture, $"All nodes run, but only {callers.Acknowledged - before} commands were acknowledged in {Patience.TotalSeconds} s."));
            }

            await timer.WaitForNextTickAsync(cancellationToken);
        }
    }

    internal static async Task<Dictionary<string, IReadOnlyList<long>>> ReadAsync(DikeClient client)
    {
        var ledgers = new Dictionary<string, IReadOnlyList<long>>(StringComparer.Ordinal);
        foreach (string key in LedgerCallers.AllKeys)
        {
            ledgers.Add(key, await client.Ledger(key).ReadAsync());
        }

        return ledgers;
    }

    /// <summary>Compares all replicas. One that is still catching up does not answer, so it is asked again.</summary>
    /// <returns>How many were compared.</returns>
    private static async Task<int> CompareAsync(DikeClient client, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        for (int partition = 0; partition < Partitions;)
        {
            IReadOnlyList<ReplicaCheck> replicas = await client.Admin.CompareReplicasAsync(nameof(Ledger), partition, cancellationToken);
            string text = string.Join(", ", replicas);
            bool isCompared = replicas.All(replica => replica.IsCompared && replica.Slot == replicas[0].Slot);
            if (isCompared && replicas.Any(replica => replica.StateHash != replicas[0].StateHash))
            {
                throw new BenchmarkException(string.Create(CultureInfo.InvariantCulture, $"The replicas of partition {partition} differ: {text}."));
            }

            if (!isCompared && Stopwatch.GetElapsedTime(start) > Patience)
            {
                throw new BenchmarkException(string.Create(CultureInfo.InvariantCulture, $"Some replicas of partition {partition} do not answer: {text}."));
            }

            partition += isCompared ? 1 : 0;
        }

        return Partitions * KilledCluster.Nodes;
    }

    /// <summary>Holds all answers against the ledgers, and searches some keys' histories for an order that explains them without.</summary>
    /// <returns>How many keys were searched.</returns>
    private static int Judge(IReadOnlyList<Operation> operations, Dictionary<string, IReadOnlyList<long>> ledgers)
    {
        IGrouping<string, Operation>[] searched =
        [
            .. operations.GroupBy(operation => operation.Key).Where(ofKey => ofKey.Count(operation => operation is { Kind: OperationKind.Command, End: OperationEnd.Unknown }) <= MostUnknownSearched),
        ];
        string? failure = LedgerChecker.Check(operations, ledgers) ?? LinearizabilityChecker.Check([.. searched.SelectMany(ofKey => ofKey)]);
        return failure is null ? searched.Length : throw new BenchmarkException(failure);
    }
}
