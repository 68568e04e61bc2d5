using System.Collections.Concurrent;
using System.CommandLine;
using Dike.Cli;
using Dike.Cli.Commands;
using Dike.Testing.Workloads;

namespace Dike.Testing.Tool;

/// <summary><c>membership</c> and its sibling commands: each runs seeds of one <see cref="Workload"/>.</summary>
internal sealed class SimulateWorkloadCommand(Terminal terminal, string name, Func<int, Workload> create)
{
    public static Command Membership(Terminal terminal) => new SimulateWorkloadCommand(terminal, "membership", seed => new MembershipWorkload(seed))
        .Create("Joins, drains and replaces whole nodes under virtual time, with crashes, partitions and faulty disks.");

    public static Command Backup(Terminal terminal) => new SimulateWorkloadCommand(terminal, "backup", seed => new BackupWorkload(seed))
        .Create("Takes, restores and checks backups of whole nodes under virtual time and faults.");

    public static Command Idempotency(Terminal terminal) =>
        new SimulateWorkloadCommand(terminal, "idempotency", seed => new IdempotencyWorkload(seed))
            .Create("Repeats calls with idempotency keys on whole nodes under virtual time and faults.");

    public static Command Sessions(Terminal terminal) => new SimulateWorkloadCommand(terminal, "sessions", seed => new SessionWorkload(seed))
        .Create("Abandons, retries and duplicates calls on whole nodes under virtual time and faults.");

    public static Command Erasure(Terminal terminal) => new SimulateWorkloadCommand(terminal, "erasure", seed => new ErasureWorkload(seed))
        .Create("Erases keys, purges and searches the disks of whole nodes under virtual time and faults.");

    public static Command Deploy(Terminal terminal) => new SimulateWorkloadCommand(terminal, "deploy", seed => new DeployWorkload(seed))
        .Create("Deploys changed code to whole nodes, and rolls it back, under virtual time and faults.");

    public static Command Outbox(Terminal terminal) => new SimulateWorkloadCommand(terminal, "outbox", seed => new OutboxWorkload(seed))
        .Create("Moves money by messages and bills it by effects, on whole nodes under virtual time and faults.");

    public static Command Workflows(Terminal terminal) => new SimulateWorkloadCommand(terminal, "workflows", seed => new WorkflowWorkload(seed))
        .Create("Signals, cancels, retries and edits running workflows, on whole nodes under virtual time and faults.");

    public static Command Feeds(Terminal terminal) => new SimulateWorkloadCommand(terminal, "feeds", seed => new FeedWorkload(seed))
        .Create("Follows changes by watches, event feeds and a consumer, on whole nodes under virtual time and faults.");

    public static Command Indexes(Terminal terminal) => new SimulateWorkloadCommand(terminal, "indexes", seed => new IndexWorkload(seed))
        .Create("Compares look-ups in indexes with a model, on whole nodes under virtual time, faults and deploys.");

    public static Command Sizes(Terminal terminal) => new SimulateWorkloadCommand(terminal, "sizes", seed => new SizeWorkload(seed))
        .Create("Compares a ring's bytes and largest keys with the truth, on whole nodes under virtual time and faults.");

    public static Command Unique(Terminal terminal) => new SimulateWorkloadCommand(terminal, "unique", seed => new UniqueWorkload(seed))
        .Create("Lets commands, transactions, messages and timers race for unique values, on whole nodes under virtual time, faults and deploys.");

    public static Command Transactions(Terminal terminal) => new SimulateWorkloadCommand(terminal, "transactions", seed => new LedgerWorkload(seed))
        .Create("Runs transactions and queries over spread and busy keys, on whole nodes under virtual time and faults.");

    public static Command Procedures(Terminal terminal) => new SimulateWorkloadCommand(terminal, "procedures", seed => new ProcedureWorkload(seed))
        .Create("Runs procedures over several classes, beside transactions that lock their keys, on whole nodes under virtual time and faults.");

    public static Command Time(Terminal terminal) => new SimulateWorkloadCommand(terminal, "time", seed => new TimeWorkload(seed))
        .Create("Lets commands, messages and timers race with the expiry of keys, on whole nodes under virtual time and faults.");

    public static Command Crashes(Terminal terminal) => new SimulateWorkloadCommand(terminal, "crashes", seed => new CrashWorkload(seed))
        .Create("Sends commands that crash all or some of their replicas, on whole nodes under virtual time, with a supervisor that restarts them.");

    public static Command Growth(Terminal terminal) => new SimulateWorkloadCommand(terminal, "growth", GrowthWorkload.Draw)
        .Create("Splits a ring from 1 partition to 4 and 8 under every kind of call, on whole nodes under virtual time and faults.");

    private Command Create(string description)
    {
        var from = new Option<int>("--from") { HelpName = "N", Description = "The first seed.", DefaultValueFactory = _ => 1 };
        var seeds = new Option<int>("--seeds") { HelpName = "COUNT", Description = "How many seeds.", DefaultValueFactory = _ => 100 };
        OptionNumbers.Require(from, 0, 1 << 30);
        OptionNumbers.Require(seeds, 1, 1 << 29);
        var failFast = new Option<bool>("--fail-fast") { Description = "Begins no further seed once one has failed." };
        var log = new Option<bool>("--log") { Description = "Prints the faults and the nodes' log, one seed at a time." };
        var shared = new Option<bool>("--shared-log") { Description = "Gives every ring one partition, in one log." };
        var command = new Command(name, description) { seeds, from, failFast, log, shared };
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetValue(from), parsed.GetValue(seeds), parsed.GetValue(failFast), parsed.GetValue(log), parsed.GetValue(shared),
            cancellationToken));
        return command;
    }

    private async Task<int> RunAsync(int from, int seeds, bool failsFast, bool logs, bool sharesLog, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<string, int> faults = [];
        ConcurrentDictionary<int, string> failures = [];
        (int passed, long writes) = (0, 0);
        IEnumerable<int> wanted = Enumerable.Range(from, seeds)
            .TakeWhile(_ => !cancellationToken.IsCancellationRequested && (failures.IsEmpty || !failsFast));
        await Parallel.ForEachAsync(wanted, new ParallelOptions { MaxDegreeOfParallelism = logs ? 1 : -1 }, async (seed, _) =>
        {
            try
            {
                Workload workload = create(seed);
                workload.Log = logs ? terminal.Output.WriteLine : null;
                workload.SharesLog = sharesLog;
                await workload.RunAsync();
                Interlocked.Increment(ref passed);
                Interlocked.Add(ref writes, workload.Acknowledged);
                foreach (string kind in workload.Faults)
                {
                    faults.AddOrUpdate(kind, 1, (_, count) => count + 1);
                }
            }
            catch (DikeTestException error)
            {
                // A checker's message says enough. Any other exception needs its stack, because it may not come again.
                bool isExplained = error.InnerException is null or DikeTestException or DikeException;
                failures[seed] = logs || !isExplained ? error.ToString() : error.Message;
            }
        });
        foreach ((int seed, string message) in failures.OrderBy(pair => pair.Key))
        {
            await terminal.Output.WriteLineAsync(message);
            string layout = sharesLog ? " --shared-log" : "";
            await terminal.Output.WriteLineAsync($"Repeat it: {ReplayLine.Program} {name} --from {seed} --seeds 1{layout}");
        }

        string counts = string.Join(", ", faults.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => $"{pair.Key} {pair.Value}"));
        await terminal.Output.WriteLineAsync($"Faults: {counts}. Acknowledged writes: {writes}.");
        await terminal.Output.WriteLineAsync($"{passed} of {seeds} seeds passed.");
        return passed == seeds ? ExitCode.Done : ExitCode.Failed;
    }
}
