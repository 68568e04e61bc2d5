using System.Collections.Concurrent;
using System.CommandLine;
using Dike.Testing;
using Dike.Testing.Membership;

namespace Dike.Cli.Commands;

/// <summary><c>simulate membership</c>: runs seeds of <see cref="MembershipSimulation"/>.</summary>
internal static class SimulateMembershipCommand
{
    public static Command Create(Terminal terminal)
    {
        var from = new Option<int>("--from") { HelpName = "N", Description = "The first seed.", DefaultValueFactory = _ => 1 };
        var seeds = new Option<int>("--seeds") { HelpName = "COUNT", Description = "How many seeds.", DefaultValueFactory = _ => 100 };
        OptionNumbers.Require(from, 0, 1 << 30);
        OptionNumbers.Require(seeds, 1, 1 << 29);
        var command = new Command("membership", "Joins, drains and replaces whole nodes under virtual time, with crashes and partitions.")
        {
            seeds, from,
        };
        command.SetAction((parsed, cancellationToken) => RunAsync(terminal, parsed.GetValue(from), parsed.GetValue(seeds), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(Terminal terminal, int from, int seeds, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<string, int> faults = [];
        ConcurrentDictionary<int, string> failures = [];
        (int passed, long writes) = (0, 0);
        IEnumerable<int> wanted = Enumerable.Range(from, seeds).TakeWhile(_ => !cancellationToken.IsCancellationRequested);
        await Parallel.ForEachAsync(wanted, CancellationToken.None, async (seed, _) =>
        {
            try
            {
                (IReadOnlyList<string> kinds, int acknowledged) = await MembershipSimulation.RunAsync(seed);
                Interlocked.Increment(ref passed);
                Interlocked.Add(ref writes, acknowledged);
                foreach (string kind in kinds)
                {
                    faults.AddOrUpdate(kind, 1, (_, count) => count + 1);
                }
            }
            catch (DikeTestException error)
            {
                failures[seed] = error.Message;
            }
        });
        foreach ((int seed, string message) in failures.OrderBy(pair => pair.Key))
        {
            await terminal.Output.WriteLineAsync(message);
            await terminal.Output.WriteLineAsync($"Repeat it: dike simulate membership --from {seed} --seeds 1");
        }

        string counts = string.Join(", ", faults.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => $"{pair.Key} {pair.Value}"));
        await terminal.Output.WriteLineAsync($"Faults: {counts}. Acknowledged writes: {writes}.");
        await terminal.Output.WriteLineAsync($"{passed} of {seeds} seeds passed.");
        return passed == seeds ? ExitCode.Done : ExitCode.Failed;
    }
}
